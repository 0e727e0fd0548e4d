// Package loopback reserves TCP addresses for servers that a test must name before they listen,
// or that it restarts. A port from listening at port 0 will not do: once that listener is closed,
// the system may give the port to any other socket.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"testing"
)

// Linux, macOS and Windows assign no port in this range by default.
const firstPort, ports = 20000, 12000

// Reserve returns a host:port that nothing listens at. Until release is called, no other call
// returns that address, in any process: a UDP socket at the address is the lock.
func Reserve() (addr string, release func(), err error) {
	for range 100 {
		addr = fmt.Sprint("127.0.0.1:", firstPort+rand.IntN(ports))
		if release, err = reserve(addr); err == nil {
			return addr, release, nil
		}
	}
	return "", nil, fmt.Errorf("no free port: %w", err)
}

func reserve(addr string) (release func(), err error) {
	lock, err := net.ListenPacket("udp", addr)
	if err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		lock.Close()
		return nil, err
	}
	listener.Close()
	return func() { lock.Close() }, nil
}

// Addr reserves an address until the test ends.
func Addr(t testing.TB) string {
	t.Helper()
	addr, release, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(release)
	return addr
}
