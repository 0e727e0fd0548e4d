package confluent

import (
	"errors"
	"net/http"

	"github.com/evctl/evctl"
)

// ForBundle returns the registry that resolves the schema ids of a bundle's producer; the method
// WithRegistry of package envelope calls it. The bundle's context applies unless the address or the
// configuration names a context. The result is nil for an empty address, and for mock://.
func (r *Registry) ForBundle(context string) (_ evctl.Source, isMock bool) {
	c := r.config
	switch {
	case r.transport == noTransport{}:
		return nil, c.URLs[0] != ""
	case c.Context != "" || context == "":
		return r, false
	}
	c.Context = context
	inContext, _ := newRegistry(c, r.transport) // Open has made the same client
	return inContext, false
}

// A noTransport fails each request.
type noTransport struct{}

// RoundTrip implements http.RoundTripper.
func (noTransport) RoundTrip(*http.Request) (*http.Response, error) {
	return nil, errors.New("the address is empty or mock://: set a registry URL, or use the address together with a bundle")
}
