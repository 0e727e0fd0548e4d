// Package loopback reserves TCP addresses for servers that a test must name before they listen,
// or calls after they have stopped. A port from listening at port 0 will not do: once that listener
// is closed, the system may give the port to any other socket.
package loopback

import (
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"runtime"
	"syscall"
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
	// A child that is forked now would keep the trial listener open until its exec.
	// On macOS, package net takes this lock itself, and taking it twice could deadlock.
	if runtime.GOOS == "linux" {
		syscall.ForkLock.RLock()
		defer syscall.ForkLock.RUnlock()
	}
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

// Listen listens at an address that stays reserved until the test ends. The caller closes the listener.
func Listen(t testing.TB) net.Listener {
	t.Helper()
	listener, err := net.Listen("tcp", Addr(t))
	if err != nil {
		t.Fatal(err)
	}
	return listener
}

// NewServer is httptest.NewServer for a test that calls the server after closing it.
func NewServer(t testing.TB, handler http.Handler) *httptest.Server {
	t.Helper()
	server := &httptest.Server{Listener: Listen(t), Config: &http.Server{Handler: handler}}
	server.Start()
	return server
}
