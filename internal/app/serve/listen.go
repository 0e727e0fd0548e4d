package serve

import (
	"crypto/tls"
	"crypto/x509"
	"net"
	"os"

	"github.com/evctl/evctl/internal/app/usage"
)

// address resolves the listen address once, so that the address that is checked is the one that is bound.
func (o Options) address() (*net.TCPAddr, error) {
	address, err := net.ResolveTCPAddr("tcp", o.Listen)
	authenticated := o.Server.Users != "" || o.TLS.ClientCA != ""
	switch {
	case err != nil:
		return nil, usage.Errorf("write HOST:PORT, such as 127.0.0.1:8081", "--listen: %w", err)
	case authenticated && o.NoAuth:
		return nil, usage.Errorf("remove one of them", "--no-auth contradicts --users and --tls-client-ca")
	case !authenticated && !o.NoAuth && !address.IP.IsLoopback():
		return nil, usage.Errorf("set --users or --tls-client-ca, or --no-auth if the network is trusted",
			"--listen %q is not a loopback address, and anyone who reaches it could change or delete schemas", o.Listen)
	}
	return address, nil
}

// TLS names PEM files. With ClientCA every client needs a certificate.
type TLS struct{ Certificate, Key, ClientCA string }

// config returns nil without TLS.
func (t TLS) config() (*tls.Config, error) {
	if t == (TLS{}) {
		return nil, nil
	}
	if t.Certificate == "" || t.Key == "" {
		return nil, usage.Errorf("", "TLS needs both --tls-cert and --tls-key")
	}
	pair, err := tls.LoadX509KeyPair(t.Certificate, t.Key)
	if err != nil {
		return nil, usage.Errorf("", "read --tls-cert and --tls-key: %w", err)
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
	if t.ClientCA == "" {
		return config, nil
	}
	pem, err := os.ReadFile(t.ClientCA)
	if err != nil {
		return nil, usage.Errorf("", "--tls-client-ca: %w", err)
	}
	config.ClientAuth, config.ClientCAs = tls.RequireAndVerifyClientCert, x509.NewCertPool()
	if !config.ClientCAs.AppendCertsFromPEM(pem) {
		return nil, usage.Errorf("", "--tls-client-ca: %s contains no PEM certificates", t.ClientCA)
	}
	return config, nil
}
