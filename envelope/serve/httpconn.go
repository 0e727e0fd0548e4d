package serve

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net"
	"net/http"
	"strings"
	"time"
)

// startsHTTP reports whether a client starts with an HTTP method, as no event does.
// It waits for another byte only while the bytes so far could be a method.
func startsHTTP(r *bufio.Reader) bool {
	for _, method := range []string{"GET ", "HEAD ", "POST ", "PUT ", "PATCH ", "DELETE ", "OPTIONS "} {
		if startsWith(r, method) {
			return true
		}
	}
	return false
}

func startsWith(r *bufio.Reader, prefix string) bool {
	for n := 1; n <= len(prefix); n++ {
		start, err := r.Peek(n)
		if err != nil || !strings.HasPrefix(prefix, string(start)) {
			return false
		}
	}
	return true
}

// serveHTTP hands an admitted connection to net/http, and returns when the connection
// has ended. start holds the bytes that were read from the connection already.
func (s *server) serveHTTP(ctx context.Context, conn net.Conn, start []byte) {
	closed := make(chan struct{})
	web := &http.Server{
		Handler:        s.handler,
		MaxHeaderBytes: maxHeaderBytes,
		IdleTimeout:    s.options.Idle,
		ReadTimeout:    s.options.Patience,
		WriteTimeout:   2 * s.options.Patience, // includes the time to read the body
		ConnState: func(_ net.Conn, state http.ConnState) {
			if state == http.StateClosed {
				close(closed)
			}
		},
	}
	rewound := rewoundConn{conn, io.MultiReader(bytes.NewReader(start), conn)}
	web.Serve(&singleListener{conn: rewound}) // returns once the connection has its goroutine
	select {
	case <-closed:
		return
	case <-ctx.Done():
	}
	web.SetKeepAlivesEnabled(false) // closes the connection now if idle, or else after the response
	select {
	case <-closed:
	case <-time.After(s.options.Grace):
		web.Close()
	}
}

// A rewoundConn is a connection that is read again from its first byte.
type rewoundConn struct {
	net.Conn
	reader io.Reader
}

func (c rewoundConn) Read(p []byte) (int, error) { return c.reader.Read(p) }

// A singleListener accepts one connection that is already open.
type singleListener struct {
	conn     net.Conn
	accepted bool
}

func (l *singleListener) Accept() (net.Conn, error) {
	if l.accepted {
		return nil, net.ErrClosed
	}
	l.accepted = true
	return l.conn, nil
}

func (l *singleListener) Close() error { return nil }

func (l *singleListener) Addr() net.Addr { return l.conn.LocalAddr() }
