// Package tlsfiles makes a server's TLS configuration from PEM files.
package tlsfiles

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"sync"

	"github.com/evctl/evctl/internal/files/cafile"
)

// Files are the paths of PEM files; the zero value disables TLS.
type Files struct {
	Certificate, Key string
	ClientCA         string // if set, clients need a certificate signed by one of these CAs
}

// Config returns nil without TLS. With a ClientCA, clients is the policy for their certificates.
// The files are read for each connection, so a renewal needs no restart. While they cannot be
// used, their last good content stays in use, and failed, if set, is called once for each new error.
func (f Files) Config(clients tls.ClientAuthType, failed func(error)) (*tls.Config, error) {
	if f == (Files{}) {
		return nil, nil
	}
	if f.Certificate == "" || f.Key == "" {
		return nil, errors.New("TLS needs both a certificate and its key: set --tls-cert and --tls-key")
	}
	pair, err := reloading("the TLS certificate and key", failed, func() (tls.Certificate, error) { return tls.LoadX509KeyPair(f.Certificate, f.Key) })
	if err != nil {
		return nil, err
	}
	c := &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) { return new(pair()), nil }}
	if f.ClientCA == "" {
		return c, nil
	}
	pool, err := reloading("the client CA", failed, f.readClientCA)
	if err != nil {
		return nil, err
	}
	c.ClientAuth, c.ClientCAs = clients, pool()
	c.GetConfigForClient = func(*tls.ClientHelloInfo) (*tls.Config, error) {
		current := c.Clone()
		current.ClientCAs = pool()
		return current, nil
	}
	return c, nil
}

func (f Files) readClientCA() (*x509.CertPool, error) {
	return cafile.Read(f.ClientCA, cafile.FileOnly)
}

// reloading returns a function that loads a value again, or else returns the last one that loaded.
func reloading[T any](what string, failed func(error), load func() (T, error)) (func() T, error) {
	last, err := load()
	if err != nil {
		return nil, fmt.Errorf("load %s: %w", what, err)
	}
	var mu sync.Mutex
	reported := ""
	return func() T {
		next, err := load()
		mu.Lock()
		defer mu.Unlock()
		if err == nil {
			last, reported = next, ""
		} else if err.Error() != reported && failed != nil {
			reported = err.Error()
			failed(fmt.Errorf("reload %s: %w; the previous content stays in use", what, err))
		}
		return last
	}, nil
}
