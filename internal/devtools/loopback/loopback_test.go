package loopback

import (
	"net"
	"testing"
)

func TestAnAddressIsFreeAndGivenOnce(t *testing.T) {
	addr, release, err := Reserve()
	if err != nil {
		t.Fatal(err)
	}
	if _, err := reserve(addr); err == nil {
		t.Errorf("%s was reserved twice", addr)
	}
	listener, err := net.Listen("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	release()
	if _, err := reserve(addr); err == nil {
		t.Errorf("%s was reserved while a server listens there", addr)
	}
}
