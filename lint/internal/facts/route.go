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
	Methods  []string // none if it takes every method
	Path     effects.Value
	Handlers []*link.Func

	ownPath bool // Path is that of the registration, not of its group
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
			r.Path, r.ownPath = s.Roles[catalog.Path], s.Site.Has(catalog.Route)
		}
		if len(r.Handlers) == 0 {
			r.Handlers = p.Registered(s)
		}
		next := chainedTo(s)
		if next == nil || registers(s) && registers(next) { // r.POST(…).Any(…) are two routes
			break
		}
		s = next
	}
	if words := strings.Fields(r.Path.Text); len(words) == 2 && (r.Methods == nil || r.Methods[0] == words[0]) { // HandleFunc("POST /orders", …)
		r.Methods, r.Path.Text = words[:1], words[1]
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
func (r Route) Patterns() []string {
	if strings.HasPrefix(r.Path.Text, sqltext.Hole) {
		r.Path.Text = "*" + r.Path.Text[len(sqltext.Hole):]
	}
	return r.Names()
}

func (r Route) known() bool { return r.ownPath && r.Path.Kind == effects.Const }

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
		if r.Methods == nil && r.known() && s.Notes["kind"] != "mount" {
			out = append(out, codefacts.Interaction{Position: s.Pos, Kind: codefacts.ServesAnyMethod, Name: r.path()})
		}
	}
	return out
}
