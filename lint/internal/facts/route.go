package facts

import (
	"cmp"
	"iter"
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Route is a registration of handlers with a router. Its path lacks the prefix of its group.
type Route struct {
	Methods  []string // none if it takes every method
	Path     effects.Value
	Handlers []*link.Func

	ownPath bool       // Path is that of the registration, not of its group
	named   *link.Site // names the methods, unless the path does
	handled *link.Site // names the handlers
}

// RouteOf collects what a site and the calls that it is chained to say of a route:
// r.HandleFunc("/orders", h).Methods("POST").
func RouteOf(p *link.Program, s *link.Site) Route {
	var r Route
	for range 5 {
		if r.Methods == nil {
			r.Methods, r.named = methods(s), s
		}
		if r.Path.Kind == effects.Unknown {
			r.Path, r.ownPath = s.Roles[catalog.Path], s.Site.Has(catalog.Route)
		}
		if len(r.Handlers) == 0 {
			r.Handlers = p.Registered(s)
		}
		if r.handled == nil && registers(s) {
			r.handled = s
		}
		next := chainedTo(s)
		if next == nil || registers(s) && registers(next) { // r.POST(…).Any(…) are two routes
			break
		}
		s = next
	}
	if words := strings.Fields(r.Path.Text); len(words) == 2 && (r.Methods == nil || r.Methods[0] == words[0]) { // HandleFunc("POST /orders", …)
		r.Methods, r.Path.Text, r.named = words[:1], words[1], nil
	}
	return r
}

// registers reports whether a site names the handler of a route.
func registers(s *link.Site) bool {
	_, named := s.Roles[catalog.Func]
	return named && s.Site.Has(catalog.Route)
}

// chainedTo returns the call whose result is the receiver of a site, or nil.
func chainedTo(s *link.Site) *link.Site {
	if s.Recv.Kind != effects.Result || s.Recv.Of != "" || s.Recv.Index >= s.Index {
		return nil
	}
	return s.In.Sites[s.Recv.Index]
}

func methods(s *link.Site) []string {
	first := cmp.Or(s.Roles[catalog.Method].Text, s.Notes["method"])
	if first == "" {
		return nil
	}
	all := []string{first}
	for _, arg := range s.Args { // Methods("POST", "PATCH")
		if method := wholeConstant(arg); isMutating(method) && !slices.Contains(all, method) {
			all = append(all, method)
		}
	}
	return all
}

func isMutating(method string) bool { return method == "POST" || method == "PATCH" }

// Names spells the route as "POST /orders", once for each of POST and PATCH that it takes.
// There is no name unless its path is known.
func (r Route) Names() (names []string) {
	for _, method := range r.Methods {
		if isMutating(method) && r.known() {
			names = append(names, method+" "+r.path())
		}
	}
	return names
}

// Patterns are the names with "*" for an unknown part at the start of the path.
func (r Route) Patterns() []string { return r.starred().Names() }

func (r Route) starred() Route {
	if rest, ok := strings.CutPrefix(r.Path.Text, sqltext.Hole); ok {
		r.Path.Text = "*" + rest
	}
	return r
}

func (r Route) known() bool { return r.ownPath && r.Path.Kind == effects.Const }

// path leaves out an unknown part at the start, and puts "*" for any other.
func (r Route) path() string {
	return cmp.Or(strings.ReplaceAll(strings.TrimPrefix(r.Path.Text, sqltext.Hole), sqltext.Hole, "*"), "/")
}

// allMethods returns the methods in upper case. Known is false unless each is a constant.
func (r Route) allMethods() (all []string, known bool) {
	all = slices.Clone(r.Methods)
	if len(all) > 0 && r.named != nil {
		if _, isArgument := r.named.Roles[catalog.Method]; isArgument {
			all = strings.Fields(r.named.Notes[note.Methods])
		}
		if len(all) == 0 {
			return nil, false
		}
	}
	for i, method := range all {
		if strings.Contains(method, sqltext.Hole) {
			return nil, false
		}
		all[i] = strings.ToUpper(method)
	}
	return all, true
}

// registrations visits each route that a function registers, at the last call of its chain.
func registrations(p *link.Program, f *link.Func) iter.Seq2[*link.Site, Route] {
	return func(yield func(*link.Site, Route) bool) {
		continued := map[*link.Site]bool{}
		for _, s := range f.Sites {
			if !s.Site.Has(catalog.Route) || registers(s) && chainedTo(s) != nil && registers(chainedTo(s)) {
				continue
			}
			for before := chainedTo(s); before != nil && !continued[before]; before = chainedTo(before) {
				continued[before] = true
			}
		}
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Route) && (!continued[s] || registers(s) && methods(s) != nil) && !yield(s, RouteOf(p, s)) {
				return
			}
		}
	}
}

// routes returns all routes of a program, and what each does with an idempotency key.
func routes(p *link.Program) (out []codefacts.Route) {
	var index *keys.Index
	for _, f := range p.Funcs {
		for s, r := range registrations(p, f) {
			if f.Library || s.Notes["kind"] == "mount" {
				continue
			}
			if index == nil {
				index = keys.New(p, func(s *link.Site) bool {
					methods := RouteOf(p, s).Methods
					return len(methods) > 0 && !slices.ContainsFunc(methods, func(m string) bool { return m != http.MethodGet && m != http.MethodHead })
				})
			}
			methods, known := r.allMethods()
			route := index.Route(cmp.Or(r.handled, s), methods)
			if route.Methods = methods; !known && route.Key == codefacts.IgnoresKey {
				route.Key = codefacts.MayReadKey
			}
			if route.Position = s.Pos; r.known() {
				route.Path = r.starred().path()
			}
			out = append(out, route)
		}
	}
	return out
}
