package pgtest

import (
	"bytes"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
)

// A Proxy stands between clients and a server, and can cut a connection at COMMIT or make it mute.
type Proxy struct {
	URL string // of the database, through the proxy

	next  atomic.Int32
	mutes atomic.Int32
}

const (
	dropCommit = iota + 1
	dropReply
)

// DropCommit cuts the connection of the next COMMIT before the server sees the statement.
func (p *Proxy) DropCommit() { p.next.Store(dropCommit) }

// DropCommitReply cuts the connection of the next COMMIT after the server has committed.
func (p *Proxy) DropCommitReply() { p.next.Store(dropReply) }

// Mute makes the open connections swallow what their clients send, as after a failover. New connections work.
func (p *Proxy) Mute() { p.mutes.Add(1) }

// Proxy starts a proxy to the database with the given URL.
func (c *Cluster) Proxy(t testing.TB, url string) *Proxy {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	p := &Proxy{URL: strings.Replace(url, c.Addr, listener.Addr().String(), 1)}
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go p.forward(client, c.Addr)
		}
	}()
	return p
}

func (p *Proxy) forward(client net.Conn, addr string) {
	defer client.Close()
	server, err := net.Dial("tcp", addr)
	if err != nil {
		return
	}
	defer server.Close()
	var mute atomic.Bool
	go func() {
		copyWhile(client, server, func([]byte) bool { return !mute.Load() })
		client.Close()
	}()
	copyWhile(mutable{server, p, p.mutes.Load()}, client, func(sent []byte) bool {
		if !bytes.Contains(bytes.ToLower(sent), []byte("commit\x00")) {
			return true
		}
		fault := p.next.Swap(0)
		mute.Store(fault == dropReply)
		return fault != dropCommit
	})
}

// A mutable writer discards its input after the next call of Mute.
type mutable struct {
	to    io.Writer
	proxy *Proxy
	mutes int32
}

func (m mutable) Write(sent []byte) (int, error) {
	if m.proxy.mutes.Load() != m.mutes {
		return len(sent), nil
	}
	return m.to.Write(sent)
}

func copyWhile(to io.Writer, from io.Reader, pass func([]byte) bool) {
	buffer := make([]byte, 32<<10)
	for {
		n, err := from.Read(buffer)
		if err != nil || !pass(buffer[:n]) {
			return
		}
		if _, err := to.Write(buffer[:n]); err != nil {
			return
		}
	}
}
