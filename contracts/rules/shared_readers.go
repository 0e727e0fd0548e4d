package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/codefacts"
)

// A keyReader is the route that decides whether the code of an operation reads the key.
// The zero value means that no route does.
type keyReader struct {
	codefacts.Route
	certain     bool // no other route may serve the operation
	specificity int
}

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
	return []int{count(k.Key != ""), count(ignores && k.certain), count(ignores && k.Changes), k.specificity, count(k.Key != codefacts.ReadsKey)}
}

// specificity grows with the length of the path. Of two equal paths, one with a method is more specific.
func (r route) specificity() int { return 2*len(r.path) + min(len(r.method), 1) }

// keyReaders returns the deciding route by the name of each operation. A handler whose lint
// finding is waived counts neither for nor against an operation.
func keyReaders(s *target) map[string]keyReader {
	byMethod, served := map[string][]service.Endpoint{}, servedRoutes(s)
	for _, e := range s.Endpoints() {
		byMethod[e.Method] = append(byMethod[e.Method], e)
	}
	readers := map[string]keyReader{}
	for _, code := range s.read.Code.Routes {
		waived := slices.ContainsFunc(s.read.Code.Findings, func(f evctl.Finding) bool {
			return f.Rule == keylessRule && f.Waived() && f.Subject == code.Handler
		})
		if waived && code.Key != codefacts.ReadsKey {
			continue
		}
		for _, r := range routesOf(code) {
			for _, endpoints := range byMethod {
				certain, possible := r.candidates(code, endpoints, served)
				for _, name := range append(possible, certain) {
					k := keyReader{code, name == certain && (code.Changes || !r.subtree), r.specificity()}
					if name != "" && slices.Compare(k.rank(), readers[name].rank()) > 0 {
						readers[name] = k
					}
				}
			}
		}
	}
	return readers
}

// candidates is operations for any route of the code. A route that reads the key needs no
// certainty, and one with an unknown path may serve each operation that no route names.
func (r route) candidates(code codefacts.Route, endpoints []service.Endpoint, served []route) (certain string, possible []string) {
	if code.Key != codefacts.ReadsKey && code.Path != "" {
		return r.operations(endpoints, served)
	}
	for _, e := range endpoints {
		if r.fits(e) && (code.Path != "" || !slices.ContainsFunc(served, func(other route) bool { return other.is(e) })) {
			possible = append(possible, e.Name())
		}
	}
	return "", possible
}
