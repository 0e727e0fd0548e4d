package probe

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/evctl/evctl/internal/sleep"
)

const (
	keyHeader        = "Idempotency-Key"
	maxResponseBytes = 4 << 20 // with the header
)

var (
	errTimeout   = errors.New("no complete answer within the timeout")
	errClosed    = errors.New("the connection closed before the answer was complete")
	errTooLarge  = errors.New("the answer is endless or larger than 4 MiB")
	errAbandoned = errors.New("the probe closed the connection without reading the answer")
)

// A message is a rendered request.
type message struct {
	method string
	url    *url.URL
	header []string // "Name: value"
	body   string
}

func (m message) with(lines ...string) message {
	m.header = slices.Concat(m.header, lines)
	return m
}

func (m message) bytes() []byte {
	var b bytes.Buffer
	fmt.Fprintf(&b, "%s %s HTTP/1.1\r\nHost: %s\r\nConnection: close\r\nAccept-Encoding: identity\r\n", m.method, m.url.RequestURI(), m.url.Host)
	if m.method != http.MethodGet || m.body != "" {
		fmt.Fprintf(&b, "Content-Length: %d\r\n", len(m.body))
	}
	if !slices.ContainsFunc(m.header, func(line string) bool { return strings.HasPrefix(line, "User-Agent:") }) {
		b.WriteString("User-Agent: evctl-probe\r\n")
	}
	for _, line := range m.header {
		b.WriteString(line + "\r\n")
	}
	b.WriteString("\r\n" + m.body)
	return b.Bytes()
}

// An exchange is a request and what became of it.
type exchange struct {
	request    message
	concurrent bool // the next request was sent before the answer to this one
	status     int
	header     http.Header
	body       []byte
	err        error
	took       time.Duration
	onConflict func() // if set, is called on a 409, while the other request of a race may still run
}

// A client writes HTTP/1.1 itself, one request for each connection.
// net/http's Transport would send a request with an Idempotency-Key again when a connection breaks.
type client struct {
	guard   guard
	tls     *tls.Config
	timeout time.Duration
}

// connect tries each address of the host, starting with the nth. The connection closes when ctx ends.
func (c client) connect(ctx context.Context, u *url.URL, n int) (net.Conn, error) {
	addresses, err := c.guard.addresses(ctx, u)
	if err != nil {
		return nil, err
	}
	var conn net.Conn
	for i := range addresses {
		dialer := net.Dialer{Timeout: c.timeout / time.Duration(len(addresses))}
		if conn, err = dialer.DialContext(ctx, "tcp", addresses[(n+i)%len(addresses)]); err == nil {
			break
		}
	}
	if err != nil {
		return nil, fmt.Errorf("cannot connect: %w", err)
	}
	context.AfterFunc(ctx, func() { conn.Close() })
	if u.Scheme != "https" {
		return conn, nil
	}
	config := &tls.Config{}
	if c.tls != nil {
		config = c.tls.Clone()
	}
	config.ServerName, config.NextProtos = u.Hostname(), []string{"http/1.1"}
	secure := tls.Client(conn, config)
	if err := secure.HandshakeContext(ctx); err != nil {
		return nil, fmt.Errorf("the TLS handshake failed: %w", err)
	}
	return secure, nil
}

// do sends the requests and fills in their answers. Several requests race by last-byte synchronisation:
// each is written but for its last byte, and after the pause one loop writes the last bytes.
func (c client) do(ctx context.Context, pause time.Duration, exchanges ...*exchange) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout+pause)
	defer cancel()
	start := time.Now()
	conns, rest := make([]net.Conn, len(exchanges)), make([][]byte, len(exchanges))
	for i, e := range exchanges {
		var err error
		rest[i] = e.request.bytes()
		if conns[i], err = c.connect(ctx, e.request.url, i); err == nil && len(exchanges) > 1 {
			last := len(rest[i]) - 1
			_, err = conns[i].Write(rest[i][:last])
			rest[i], err = rest[i][last:], transportError(ctx, err)
		}
		if err != nil {
			for _, e := range exchanges {
				e.err = err
			}
			return
		}
	}
	if len(exchanges) > 1 {
		sleep.For(ctx, max(pause, min(time.Since(start), c.timeout/4))) // connecting took at least two round trips
	}
	for i, conn := range conns {
		_, _ = conn.Write(rest[i]) // a server may answer before it has read everything; reading shows a broken connection
	}
	var readers sync.WaitGroup
	for i, e := range exchanges {
		readers.Go(func() {
			e.err = transportError(ctx, e.read(conns[i]))
			if e.took = time.Since(start); e.status == http.StatusConflict && e.onConflict != nil {
				e.onConflict()
			}
		})
	}
	readers.Wait()
}

// abandon sends the request and closes the connection without reading.
func (c client) abandon(ctx context.Context, e *exchange) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	conn, err := c.connect(ctx, e.request.url, 0)
	if e.err = err; err != nil {
		return
	}
	defer conn.Close()
	e.err = errAbandoned
	if _, err := conn.Write(e.request.bytes()); err != nil {
		e.err = transportError(ctx, err)
	}
}

func (e *exchange) read(conn net.Conn) error {
	limited := &io.LimitedReader{R: conn, N: maxResponseBytes}
	reader := bufio.NewReader(limited)
	var err error
	for err == nil && e.status < http.StatusOK { // skips interim responses
		var response *http.Response
		if response, err = http.ReadResponse(reader, &http.Request{Method: e.request.method}); err == nil {
			e.status, e.header = response.StatusCode, response.Header
			e.body, err = io.ReadAll(response.Body)
		}
	}
	if limited.N == 0 {
		return errTooLarge
	}
	if err == nil && len(e.body) > 0 && containsAny(e.header.Get("Content-Encoding"), "gzip") {
		return e.gunzip()
	}
	return err
}

// gunzip keeps a body that is not gzip: a replay with that defect then differs from the first response.
func (e *exchange) gunzip() error {
	reader, err := gzip.NewReader(bytes.NewReader(e.body))
	if err != nil {
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(reader, maxResponseBytes))
	if len(body) == maxResponseBytes {
		return errTooLarge
	} else if err == nil {
		e.body = body
	}
	return nil
}

func transportError(ctx context.Context, err error) error {
	var network *net.OpError
	switch {
	case err == nil || errors.Is(err, errTooLarge):
		return err
	case ctx.Err() != nil || errors.Is(err, os.ErrDeadlineExceeded):
		return errTimeout
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || errors.As(err, &network):
		return errClosed
	}
	return errors.New("the answer is not HTTP/1.1")
}
