package serve

import (
	"net"

	"github.com/evctl/evctl/internal/app/usage"
)

// address resolves the listen address once, so that the address that is checked is the one that is bound.
func (o Options) address(stake string) (*net.TCPAddr, error) {
	address, err := net.ResolveTCPAddr("tcp", o.Listen)
	authenticated := o.Server.Users != "" || o.TLS.ClientCA != ""
	switch {
	case err != nil:
		return nil, usage.Errorf("write HOST:PORT, such as 127.0.0.1:8081", "--listen: %w", err)
	case authenticated && o.NoAuth:
		return nil, usage.Errorf("remove one of them", "--no-auth contradicts --users and --tls-client-ca")
	case !authenticated && !o.NoAuth && !address.IP.IsLoopback():
		return nil, usage.Errorf("set --users or --tls-client-ca, or --no-auth if the network is trusted",
			"--listen %q is not a loopback address, and anyone who reaches it could %s", o.Listen, stake)
	}
	return address, nil
}
