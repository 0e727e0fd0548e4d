package confluent

import (
	"errors"
	"net/http"

	"github.com/evctl/evctl"
)

// ForBundle returns the registry that resolves the schema ids of a bundle's producer; the method
// WithRegistry of package envelope calls it. The bundle's context applies unless the address or the
// configuration names a context. The result is nil for a mock:// address, whose ids mean nothing.
func (r *Registry) ForBundle(context string) evctl.Source {
	c := r.config
	switch {
	case c.URLs[0] == mockScheme:
		return nil
	case c.Context != "" || context == "":
		return r
	}
	c.Context = context
	inContext, _ := newRegistry(c, r.transport) // Open has made the same client
	return inContext
}

// mockScheme starts the address of a registry in the memory of Confluent's serializers.
const mockScheme = "mock://"

// A mockTransport fails each request.
type mockTransport struct{}

// RoundTrip implements http.RoundTripper.
func (mockTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("a mock:// address has no schemas: use the address together with a bundle")
}
