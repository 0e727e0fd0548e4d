package probe

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"testing"
)

func TestPlanGuardsEveryURL(t *testing.T) {
	for address, allowed := range map[string]bool{
		"http://127.0.0.1:1": true, "http://[::1]:1": true, "http://LOCALHOST": true, "https://Listed.invalid:443": true,
		"http://listed.invalid": false, "https://listed.invalid:444": false, "http://localhost.invalid": false,
		"http://127.0.0.1.invalid": false, "http://0.0.0.0": false, "http://192.0.2.1": false,
	} {
		for _, place := range []func(*Operation){
			func(o *Operation) { o.URL = address },
			func(o *Operation) { o.Counter.Get = address },
			func(o *Operation) { o.Setup = []Setup{{Request: Request{URL: address}}} },
		} {
			config := quick("http://127.0.0.1:1")
			config.Allowed = []string{"https://listed.invalid/v1"}
			place(&config.Operations[0])
			if _, err := NewPlan(config); allowed && err != nil || !allowed && !errors.Is(err, ErrNotAllowed) {
				t.Errorf("%s: %v", address, err)
			}
		}
	}
}

func TestLocalhostIsJudgedByItsAddresses(t *testing.T) {
	u, _ := parseURL("http://localhost:1")
	ips := []netip.Addr{netip.MustParseAddr("192.0.2.1")}
	g := guard{lookup: func(context.Context, string, string) ([]netip.Addr, error) { return ips, nil }}
	if _, err := g.addresses(t.Context(), u); !errors.Is(err, ErrNotAllowed) {
		t.Errorf("got %v", err)
	}
	ips = append(ips, netip.MustParseAddr("127.0.0.1"))
	if got, _ := g.addresses(t.Context(), u); !slices.Equal(got, []string{"127.0.0.1:1"}) {
		t.Errorf("got %v", got)
	}
}
