package rules

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// A keyReader is a route that may serve an operation. The zero value means that no route does.
type keyReader struct {
	codefacts.Route
	route   route
	exact   bool // the route names the operation
	certain bool // the route's use of the key is that of the operation
}

// idle reports whether only a part of its path ties a keyless route to the operation, as for a health check.
func (k keyReader) idle() bool { return k.Key == codefacts.IgnoresKey && !k.Changes && !k.exact }

// rank orders the routes that may serve one operation: the highest decides. A handler that
// changes state without a key comes first. Of the others the most specific route counts, so
// that a file server or a page for unknown paths casts no doubt on an operation with a route of its own.
func (k keyReader) rank() []int {
	count := func(b bool) int {
		if b {
			return 1
		}
		return 0
	}
	ignores := k.Key == codefacts.IgnoresKey
	return []int{count(k.Key != ""), count(ignores && k.certain), count(ignores && k.Changes), count(!k.idle()),
		len(k.route.path), count(k.route.method != ""), count(k.Key != codefacts.ReadsKey)}
}

// rivals reports whether another route may serve the operation and do something else with the key.
// A subtree does not if it only mounts a router, or if the operation has a route of its own.
func (k keyReader) rivals(other keyReader) bool {
	return other.Key != k.Key && (!other.route.mounts() || !k.exact && other.Handler != "" && !other.idle())
}

// keyReaders returns the deciding route by the name of each operation.
func keyReaders(s *target) map[string]keyReader {
	readers := map[string]keyReader{}
	all, operations := possibleReaders(s)
	for name, routes := range all {
		k := slices.MaxFunc(routes, func(a, b keyReader) int { return slices.Compare(a.rank(), b.rank()) })
		// A handler of several operations may read the key in one branch only.
		branches := k.Key == codefacts.ReadsKey && !k.Guarded && operations[cmp.Or(k.HandlerAt, k.Position)] > 1
		k.certain = k.certain && !branches && !slices.ContainsFunc(routes, k.rivals)
		readers[name] = k
	}
	return readers
}

// possibleReaders returns the routes that may serve each operation, and the number of operations
// of each handler. A handler whose lint finding is waived counts neither for nor against an operation.
func possibleReaders(s *target) (readers map[string][]keyReader, operations map[evctl.Position]int) {
	byMethod, byName, served := map[string][]service.Endpoint{}, map[string]service.Endpoint{}, servedRoutes(s)
	for _, e := range s.Endpoints() {
		byMethod[e.Method], byName[e.Name()] = append(byMethod[e.Method], e), e
	}
	readers, operations = map[string][]keyReader{}, map[evctl.Position]int{}
	for _, code := range s.read.Code.Routes {
		if code.Key != codefacts.ReadsKey && slices.ContainsFunc(s.read.Code.Findings, func(f evctl.Finding) bool {
			return f.Rule == keylessRule && f.Waived() && f.Subject == code.Handler
		}) {
			code.Key = ""
		}
		for _, r := range routesOf(code) {
			for _, endpoints := range byMethod {
				certain, names := r.candidates(code, endpoints, served)
				operations[cmp.Or(code.HandlerAt, code.Position)] += len(names)
				for _, name := range names {
					k := keyReader{Route: code, route: r, exact: r.is(byName[name])}
					if code.Key == codefacts.ReadsKey {
						k.certain = len(names) == 1 && code.Path != ""
					} else {
						k.certain = name == certain && (code.Changes || !r.subtree && (k.exact || r.method != ""))
					}
					readers[name] = append(readers[name], k)
				}
			}
		}
	}
	return readers, operations
}

// candidates returns the operation that a route of the code certainly serves, if any, and all that
// it may serve. A route with an unknown path may serve each operation that no route names.
func (r route) candidates(code codefacts.Route, endpoints []service.Endpoint, served []route) (certain string, all []string) {
	if code.Path != "" {
		if certain, all = r.operations(endpoints, served); certain != "" {
			all = append(all, certain)
		}
		return certain, all
	}
	for _, e := range endpoints {
		if r.fits(e) && !slices.ContainsFunc(served, func(other route) bool { return other.is(e) }) {
			all = append(all, e.Name())
		}
	}
	return "", all
}
