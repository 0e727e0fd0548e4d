package facts

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A Route is a registration of handlers with a router. Its path lacks the prefix of its group.
type Route struct {
	Methods  []string // in upper case; none if it takes every method
	Path     effects.Value
	Handlers []*link.Func
}

// RouteOf collects what a site and the calls that it is chained to say of a route:
// r.HandleFunc("/orders", h).Methods("POST").
func RouteOf(p *link.Program, s *link.Site) Route {
	var r Route
	for range 5 {
		if r.Methods == nil {
			r.Methods = methods(s)
		}
		if r.Path.Kind == effects.Unknown {
			r.Path = s.Roles[catalog.Path]
		}
		if len(r.Handlers) == 0 {
			r.Handlers = p.Registered(s)
		}
		if s = chainedTo(s); s == nil {
			break
		}
	}
	if method, path, ok := strings.Cut(r.Path.Text, " "); ok && (r.Methods == nil || r.Methods[0] == method) { // HandleFunc("POST /orders", …)
		r.Methods, r.Path.Text = []string{strings.ToUpper(method)}, path
	}
	return r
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
	all := []string{strings.ToUpper(first)}
	for _, arg := range s.Args { // Methods("POST", "PATCH")
		if method := strings.ToUpper(wholeConstant(arg)); isMutating(method) && !slices.Contains(all, method) {
			all = append(all, method)
		}
	}
	return all
}

func isMutating(method string) bool { return method == "POST" || method == "PATCH" }

// Names spells the route as "POST /orders", once for each of POST and PATCH that it takes.
// There is no name unless the path is a constant.
func (r Route) Names() (names []string) {
	for _, method := range r.Methods {
		if isMutating(method) && r.Path.Kind == effects.Const {
			names = append(names, method+" "+r.path())
		}
	}
	return names
}

// path leaves out an unknown part at the start, and puts "*" for any other.
func (r Route) path() string {
	return cmp.Or(strings.ReplaceAll(strings.TrimPrefix(r.Path.Text, sqltext.Hole), sqltext.Hole, "*"), "/")
}

// routes returns the routes that a function registers and that may take a POST or a PATCH.
func routes(p *link.Program, f *link.Func) (out []codefacts.Interaction) {
	continued := map[*link.Site]bool{}
	for _, s := range f.Sites {
		if s.Site.Has(catalog.Route) {
			continued[chainedTo(s)] = true
		}
	}
	for _, s := range f.Sites {
		if !s.Site.Has(catalog.Route) || continued[s] && methods(s) == nil {
			continue
		}
		r := RouteOf(p, s)
		for _, name := range r.Names() {
			out = append(out, codefacts.Interaction{Position: s.Pos, Kind: codefacts.Serves, Name: name})
		}
		if r.Methods == nil && r.Path.Kind == effects.Const && s.Notes["kind"] != "mount" {
			out = append(out, codefacts.Interaction{Position: s.Pos, Kind: codefacts.ServesAnyMethod, Name: r.path()})
		}
	}
	return out
}
