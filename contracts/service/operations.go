package service

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/rfc/openapi"
)

// An Endpoint is an operation with what the contract says of it.
type Endpoint struct {
	openapi.Operation
	Declared    Operation   // zero if the contract does not name it
	Idempotency Idempotency // the service's and its own
	Service     *Service
}

// Endpoints returns the operations that change something: POST and PATCH, and
// PUT and DELETE where the contract says that they move money, have effects or call
// out, or gives them a mode. Without an OpenAPI document they are those that the contract
// lists; one that is listed by an id alone has no method and path.
func (s *Service) Endpoints() []Endpoint {
	var out []Endpoint
	for _, o := range s.Operations() {
		declared := s.Spec.Operations[o.Name()]
		switch o.Method {
		case "POST", "PATCH":
		case "PUT", "DELETE":
			if !declared.MoneyMoving && len(declared.Effects)+len(declared.Calls) == 0 && declared.SideEffects != "external" && declared.Idempotency.Mode == "" {
				continue
			}
		case "":
			if s.API.State == Present { // a path whose reference was not followed
				continue
			}
		default:
			continue
		}
		out = append(out, Endpoint{o, declared, s.Spec.Idempotency.with(declared.Idempotency), s})
	}
	return out
}

// Operations returns all operations of the OpenAPI documents, or without a document those that the contract lists.
func (s *Service) Operations() []openapi.Operation {
	if s.API.State == Present {
		return s.API.Value.Operations
	}
	var listed []openapi.Operation
	for _, name := range slices.Sorted(maps.Keys(s.Spec.Operations)) {
		o := openapi.Operation{ID: name, Position: s.Position("spec", "operations", name)}
		if method, path, ok := strings.Cut(name, " /"); ok && slices.Contains([]string{"GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"}, strings.ToUpper(method)) {
			o.Method, o.Path = strings.ToUpper(method), "/"+path
		}
		listed = append(listed, o)
	}
	return listed
}

// KeyHeader is the name of the header, in any case.
const KeyHeader = "Idempotency-Key"

// Key returns the parameter that takes the key.
func (e Endpoint) Key() (openapi.Parameter, bool) {
	for _, p := range e.Parameters {
		if p.In == "header" && strings.EqualFold(p.Name, KeyHeader) {
			return p, true
		}
	}
	return openapi.Parameter{}, false
}

// Response returns the response documented for a status.
func (e Endpoint) Response(status string) (openapi.Response, bool) {
	for _, r := range e.Responses {
		if r.Status == status {
			return r, true
		}
	}
	return openapi.Response{}, false
}

// MoneyMoving reports whether any operation moves money.
func (s *Service) MoneyMoving() bool {
	for _, o := range s.Spec.Operations {
		if o.MoneyMoving {
			return true
		}
	}
	return false
}

// LayersTo returns the layers on the way to a service.
func (s *Service) LayersTo(name string) []Layer { return s.byHost[hostOf(name)] }

// Resolve returns a path of the contract relative to the repository's root.
func (s *Service) Resolve(name string) string { return s.resolve(name) }
