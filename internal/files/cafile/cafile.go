// Package cafile loads the certificates of certificate authorities from PEM files.
package cafile

import (
	"crypto/x509"
	"fmt"
	"os"
)

// Trust says which roots a pool holds.
type Trust int

const (
	FileOnly      Trust = iota // the given certificates replace the system's roots
	FileAndSystem              // the given certificates join the system's roots
)

// Read returns a pool with the certificates of a file. A file without a certificate is an error.
func Read(file string, trust Trust) (*x509.CertPool, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return Parse(file, text, trust)
}

// Parse is like [Read] for text that the caller has taken from the file.
func Parse(file string, text []byte, trust Trust) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	if trust == FileAndSystem {
		if system, err := x509.SystemCertPool(); err == nil { // a container may have no roots
			pool = system
		}
	}
	if !pool.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s contains no PEM certificates", file)
	}
	return pool, nil
}
