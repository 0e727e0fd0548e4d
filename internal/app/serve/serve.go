// Package serve runs the registry server and its maintenance jobs: it joins registry/server with
// the compatibility engines, a listener and files.
package serve

import (
	"context"
	"crypto/tls"
	"errors"
	"io"
	"io/fs"
	"log/slog"
	"net"
	"net/http"
	"os"
	"time"

	"github.com/evctl/evctl/ci/registrypage"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/tlsfiles"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server"
)

// Limits of a connection.
const (
	headerTimeout  = 10 * time.Second
	readTimeout    = 30 * time.Second // of the whole request
	writeTimeout   = 2 * time.Minute  // from the end of the headers to the end of the response
	idleTimeout    = 2 * time.Minute
	maxHeaderBytes = 64 << 10

	// DrainTimeout is how long a stopping server waits for the requests that it has begun.
	DrainTimeout = 20 * time.Second
)

// Options configure Run.
type Options struct {
	Server server.Options // Run sets Decider, Page, AnyHost, RequireCertificate, Audit and Logger
	Listen string
	TLS    tlsfiles.Files
	NoAuth bool   // allow any address and host name without authentication
	Audit  string // a file to append to, or "-" for Stdout

	Stdout, Stderr io.Writer
	Ready          func(url string) // called once the server listens
}

// Run serves until ctx ends, then completes the requests that it has begun.
func Run(ctx context.Context, o Options) error {
	o.Server.Decider, o.Server.Page = compat.New(), registrypage.New(compat.New())
	return o.run(ctx, "change or delete schemas", func(s server.Options) (http.Handler, func() error, error) {
		registry, err := server.Open(ctx, s)
		return registry, registry.Close, err
	})
}

// Guarded is Run for another handler, behind the registry server's users and its rule for
// listening. Stake says what a caller can do.
func Guarded(ctx context.Context, o Options, stake string, handler func(*slog.Logger) http.Handler) error {
	return o.run(ctx, stake, func(s server.Options) (http.Handler, func() error, error) {
		guard, err := access.New(access.Options{
			Users: s.Users, Issuer: s.Issuer, Audience: s.Audience, RequireCertificate: s.RequireCertificate,
			AnyHost: s.AnyHost, Audit: s.Audit, Logger: s.Logger,
		})
		if err != nil {
			return nil, nil, err
		}
		go guard.Watch(ctx)
		next := handler(s.Logger)
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/healthz" || r.URL.Path == "/readyz" {
				io.WriteString(w, "ok\n")
				return
			}
			guard.Serve(&access.Response{ResponseWriter: w, Status: http.StatusOK}, r, time.Now(), next)
		}), func() error { return nil }, nil
	})
}

func (o Options) run(ctx context.Context, stake string, open func(server.Options) (_ http.Handler, closing func() error, _ error)) (err error) {
	address, err := o.address(stake)
	if err != nil {
		return err
	}
	log := slog.NewTextHandler(o.Stderr, nil)
	o.Server.Logger, o.Server.RequireCertificate = slog.New(log), o.TLS.ClientCA != ""
	tlsConfig, err := o.TLS.Config(tls.VerifyClientCertIfGiven, func(err error) { o.Server.Logger.Error(err.Error()) })
	if err != nil {
		return usage.Wrap(err, "")
	}
	listener, err := net.ListenTCP("tcp", address)
	if err != nil {
		return usage.Wrap(err, "choose another address with --listen; port 0 takes a free one")
	}
	defer listener.Close()
	switch o.Audit {
	case "":
	case "-":
		o.Server.Audit = o.Stdout
	default:
		file, err := os.OpenFile(o.Audit, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o600)
		if err != nil {
			return usage.Errorf("", "--audit: %w", err)
		}
		defer file.Close()
		o.Server.Audit = file
	}
	o.Server.AnyHost = o.NoAuth
	handler, closing, err := open(o.Server)
	if missing, ok := errors.AsType[*fs.PathError](err); ok && missing.Path == o.Server.Users {
		return usage.Wrap(err, "evctl registry add-user NAME --users "+o.Server.Users+" --read '*' creates it")
	} else if errors.Is(err, fs.ErrInvalid) {
		return usage.Wrap(err, "OIDC needs --oidc-issuer, --oidc-audience and --users")
	} else if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, closing()) }()

	scheme, accepting := "http", net.Listener(listener)
	if tlsConfig != nil {
		scheme, accepting = "https", tls.NewListener(listener, tlsConfig)
	} else if o.Server.Users != "" && !address.IP.IsLoopback() {
		o.Server.Logger.Warn("credentials travel unencrypted: set --tls-cert and --tls-key, unless a proxy terminates TLS")
	}
	o.Ready(scheme + "://" + listener.Addr().String())
	return serve(ctx, accepting, &http.Server{
		Handler: handler, ErrorLog: slog.NewLogLogger(log, slog.LevelWarn), MaxHeaderBytes: maxHeaderBytes,
		ReadHeaderTimeout: headerTimeout, ReadTimeout: readTimeout, WriteTimeout: writeTimeout, IdleTimeout: idleTimeout,
	})
}

func serve(ctx context.Context, listener net.Listener, s *http.Server) error {
	defer s.Close()
	failed := make(chan error, 1)
	go func() { failed <- s.Serve(listener) }()
	select {
	case err := <-failed:
		return err
	case <-ctx.Done():
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), DrainTimeout)
	defer cancel()
	if s.Shutdown(ctx) != nil {
		s.ErrorLog.Printf("closed the connections that were still open after %s", DrainTimeout)
	}
	return nil
}
