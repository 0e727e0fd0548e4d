// Package serve validates events over a socket, for programs in any language.
// Responses come in the order of the events.
//
// Call [Listen] and then [Records]. The first bytes that a client sends select one of
// three protocols:
//
//   - HTTP/1.1: POST /v1/validate takes one record and POST /v1/validate/batch takes
//     several, with their topics, keys and headers. GET /healthz returns [Health], and
//     GET /metrics calls Options.Metrics. docs/reference/serve.md describes the requests.
//   - Lines: one event per line, and one [Verdict] per line.
//   - Frames: each event and each verdict has a 4-byte big-endian length prefix. A
//     verdict of length 0 means valid. The first frame must be shorter than 16 MiB, so
//     that it starts with a zero byte.
//
// The line or frame "health", without quotes, returns [Health]. A client may send many
// events before it reads their verdicts. The server stops reading from a client that
// does not read, so memory use is bounded. A client that sends at most 64 KiB before
// it reads never deadlocks.
//
// Idle and slow clients are disconnected; see [Options]. Clients are identified by
// peer credentials on a Unix socket, and by certificates on TCP from other machines.
// The package does not store or modify events.
package serve

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/internal/syntax/frames"
)

// Options set access control and limits. The zero value selects the defaults.
type Options struct {
	MaxBytes   int           // size limit of a line or frame; a larger one is invalid and not buffered. Default envelope.DefaultMaxBytes
	MaxClients int           // connections served at once; further ones wait. Default 256
	Idle       time.Duration // timeout between events. Default 10 minutes
	Patience   time.Duration // timeout for reading an event, writing verdicts and the TLS handshake. Default 30 seconds
	Grace      time.Duration // time for clients to finish sending at shutdown. Default 5 seconds
	// Users are the ids of users that may connect to a Unix socket, in addition to the
	// user of this process. It is supported only on Linux.
	Users []int
	// TLS, if set, is used on TCP. Other machines may connect only if it requires and
	// verifies client certificates.
	TLS *tls.Config
	// Metrics, if set, handles GET /metrics.
	Metrics http.Handler
	// Keyed, if set, validates the records of HTTP requests that give a key, or say that there
	// is none, instead of the RecordValidator. If it is nil, keys are ignored.
	Keyed KeyedValidator
}

func (o Options) withDefaults() Options {
	for _, n := range []struct {
		value *int
		unset int
	}{{&o.MaxBytes, envelope.DefaultMaxBytes}, {&o.MaxClients, 256}} {
		if *n.value <= 0 {
			*n.value = n.unset
		}
	}
	for _, d := range []struct {
		value *time.Duration
		unset time.Duration
	}{{&o.Idle, 10 * time.Minute}, {&o.Patience, 30 * time.Second}, {&o.Grace, 5 * time.Second}} {
		if *d.value <= 0 {
			*d.value = d.unset
		}
	}
	return o
}

// A Validator validates one event, usually by calling an *envelope.Validator in some
// role. The error for an invalid event lists its violations. The event's bytes must
// not be used after the call returns.
type Validator func(event []byte) error

// A RecordValidator is like a [Validator], for a record with its topic and headers. It
// usually calls [envelope.Validator.ValidateForTopic]. Only a tombstone has a nil value.
// A line or frame has no topic and no headers.
type RecordValidator func(topic string, headers []envelope.Header, value []byte) error

// A KeyedValidator is like a [RecordValidator], for a record whose key is known. It usually
// calls [envelope.Validator.ValidateKafkaRecord]. An empty key means that the record has none.
type KeyedValidator func(topic string, key []byte, headers []envelope.Header, value []byte) error

// Records handles connections until ctx is done, which is not an error. It then stops
// accepting, answers the requests in progress, and closes all connections within
// Options.Grace.
//
// An HTTP body may have 8 MiB, or twice Options.MaxBytes if that is more, and a batch
// may have 1,000 records. The size of each record in a body is for validate to check.
func Records(ctx context.Context, l net.Listener, validate RecordValidator, o Options) error {
	s := newServer(validate, o)
	s.handler = s.routes()
	return s.run(ctx, l)
}

// Serve is like [Records] without HTTP, whose topics and headers a Validator cannot check.
func Serve(ctx context.Context, l net.Listener, validate Validator, o Options) error {
	validateValue := func(_ string, _ []envelope.Header, value []byte) error { return validate(value) }
	return newServer(validateValue, o).run(ctx, l)
}

func newServer(validate RecordValidator, o Options) *server {
	return &server{options: o.withDefaults(), validate: validate, start: time.Now()}
}

func (s *server) run(ctx context.Context, l net.Listener) error {
	var clients sync.WaitGroup
	defer clients.Wait()
	defer context.AfterFunc(ctx, func() { l.Close() })()
	slots := make(chan struct{}, s.options.MaxClients)
	for {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			return nil
		}
		conn, err := accept(ctx, l)
		if ctx.Err() != nil {
			if err == nil {
				conn.Close()
			}
			return nil
		}
		if err != nil {
			return fmt.Errorf("accept: %w", err)
		}
		clients.Go(func() {
			defer func() { <-slots }()
			s.serve(ctx, conn)
		})
	}
}

// acceptPause is the time between attempts to accept while resources are exhausted.
const acceptPause = 50 * time.Millisecond

// accept returns the next connection. While the process is out of descriptors or
// memory, clients wait in the listen queue.
func accept(ctx context.Context, l net.Listener) (net.Conn, error) {
	for {
		conn, err := l.Accept()
		errno, ok := errors.AsType[syscall.Errno](err)
		if !ok || !errno.Temporary() && !slices.Contains([]syscall.Errno{syscall.ENFILE, syscall.ENOBUFS, syscall.ENOMEM}, errno) {
			return conn, err
		}
		if !sleep.For(ctx, acceptPause) {
			return nil, ctx.Err()
		}
	}
}

type server struct {
	options  Options
	validate RecordValidator
	handler  http.Handler // nil without HTTP
	start    time.Time

	clients, events, invalid atomic.Int64
}

// serve answers one connection, and closes it.
func (s *server) serve(ctx context.Context, raw net.Conn) {
	defer raw.Close()
	s.clients.Add(1)
	defer s.clients.Add(-1)
	if err := s.admit(raw); err != nil {
		s.refuse(raw, err)
		return
	}
	conn := &connection{Conn: raw, options: &s.options}
	release := context.AfterFunc(ctx, conn.end)
	defer release()
	w := bufio.NewWriterSize(conn, buffer)
	r := bufio.NewReaderSize(frames.Answering{Requests: conn, Answers: w}, buffer)
	first, err := r.Peek(1)
	switch {
	case err != nil: // the client sent nothing
	case first[0] == 0:
		s.client(conn, r, &framed{r: frames.Reader{From: r, Limit: s.options.MaxBytes}, w: w})
	case s.handler != nil && startsHTTP(r):
		release() // net/http sets the deadlines from here on
		start, _ := r.Peek(r.Buffered())
		s.serveHTTP(ctx, raw, start)
	default:
		s.client(conn, r, &lines{r: r, w: w, limit: s.options.MaxBytes})
	}
	w.Flush() // an error means that the client is gone
}

// refuse tells a client why it may not connect. Such a client gets only a moment to
// show its protocol. A failed write means that the client is gone.
func (s *server) refuse(conn net.Conn, reason error) {
	conn.SetReadDeadline(time.Now().Add(quiet))
	conn.SetWriteDeadline(time.Now().Add(s.options.Patience))
	if s.handler != nil && startsHTTP(bufio.NewReader(conn)) {
		io.Copy(io.Discard, conn) // to close with unread bytes would reset the connection
		io.WriteString(conn, "HTTP/1.1 403 Forbidden\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n")
	}
	encode(conn, Verdict{Error: reason.Error()})
}

// admit reports why a client may not ask.
func (s *server) admit(raw net.Conn) error {
	switch conn := raw.(type) {
	case *tls.Conn:
		ctx, cancel := context.WithTimeout(context.Background(), s.options.Patience)
		defer cancel()
		return conn.HandshakeContext(ctx)
	case *net.UnixConn:
		if len(s.options.Users) == 0 {
			return nil // the file's mode tells who may
		}
		user, err := peer(conn)
		if err != nil {
			return err
		}
		if user != self() && !slices.Contains(s.options.Users, user) {
			return fmt.Errorf("user %d is not allowed to connect", user)
		}
	}
	return nil
}

// errPeers is what Listen says where nobody tells who a client is.
var errPeers = errors.New("allowing users by id is supported only on Linux")
