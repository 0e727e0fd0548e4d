package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"slices"
	"strings"
)

// ErrNotAllowed is wrapped by the error for a target that is neither loopback nor listed in Config.Allowed.
var ErrNotAllowed = errors.New("not loopback and not listed as a test target")

// A guard decides which addresses may be dialled.
type guard struct {
	origins []string
	lookup  func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

func newGuard(allowed []string) (guard, error) {
	g := guard{lookup: net.DefaultResolver.LookupNetIP}
	for _, raw := range allowed {
		u, err := parseURL(raw)
		if err != nil {
			return g, fmt.Errorf("test target: %w", err)
		}
		g.origins = append(g.origins, origin(u))
	}
	return g, nil
}

// parseURL does not quote the URL in its errors, because it may hold a credential.
func parseURL(raw string) (*url.URL, error) {
	u, err := url.Parse(raw)
	switch {
	case err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "":
		return nil, errors.New("the URL must be valid and start with http:// or https:// and a host, without placeholders in the host")
	case u.User != nil:
		return nil, errors.New("the URL holds a credential; pass it in an environment variable")
	}
	u.RawQuery = strings.ReplaceAll(u.RawQuery, " ", "%20")
	return u, nil
}

func port(u *url.URL) string {
	if u.Scheme == "https" {
		return cmp.Or(u.Port(), "443")
	}
	return cmp.Or(u.Port(), "80")
}

func origin(u *url.URL) string {
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), port(u))
}

// check refuses a URL by its text, so that an unlisted name is never looked up.
func (g guard) check(u *url.URL) error {
	if isLoopback(u.Hostname()) || slices.Contains(g.origins, origin(u)) {
		return nil
	}
	return fmt.Errorf("%s is %w", origin(u), ErrNotAllowed)
}

// addresses resolves the host to what may be dialled. The caller dials these addresses and never the name.
func (g guard) addresses(ctx context.Context, u *url.URL) ([]string, error) {
	if err := g.check(u); err != nil {
		return nil, err
	}
	ip, err := netip.ParseAddr(u.Hostname())
	ips := []netip.Addr{ip}
	if err != nil {
		if ips, err = g.lookup(ctx, "ip", u.Hostname()); err != nil {
			return nil, err
		}
	}
	var addresses []string
	for _, ip := range ips {
		if ip = ip.Unmap(); ip.IsLoopback() || slices.Contains(g.origins, origin(u)) {
			addresses = append(addresses, net.JoinHostPort(ip.String(), port(u)))
		}
	}
	if len(addresses) == 0 {
		return nil, fmt.Errorf("the address of %s is %w", origin(u), ErrNotAllowed)
	}
	slices.Sort(addresses) // a rotating DNS answer must not send both copies of a race to one replica
	return addresses, nil
}

// CheckBroker refuses a broker, as host:port, that is neither loopback nor among the listed ones.
func CheckBroker(address string, listed []string) error {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return errors.New("a broker must be written as host:port")
	}
	if isLoopback(host) || containsFold(listed, address) {
		return nil
	}
	return fmt.Errorf("kafka://%s is %w", address, ErrNotAllowed)
}

func isLoopback(host string) bool {
	ip, _ := netip.ParseAddr(host)
	return ip.Unmap().IsLoopback() || strings.EqualFold(host, "localhost")
}
