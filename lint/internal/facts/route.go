package facts

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// A Route is a registration of handlers with a router. Its path lacks the prefix of its group.
type Route struct {
	Methods  []string // the first method, and any further POST or PATCH; none if the route takes every method
	Path     effects.Value
	Handlers []*link.Func

	ownPath     bool       // Path comes from a call that registers a route, not from one that opens a group
	methodSite  *link.Site // the call that names the methods; nil if the path names them, as in "POST /orders"
	handlerSite *link.Site // the call that names the handlers
}

// maxChain bounds the chained calls of one registration.
const maxChain = 5

// RouteOf returns the route that a site and the calls that it is chained to describe:
//
//	r.HandleFunc("/orders", h).Methods("POST")
func RouteOf(p *link.Program, s *link.Site) Route {
	var r Route
	for range maxChain {
		r.fillFrom(p, s)
		if chainedTo(s) == nil || startsNewRoute(s) {
			break
		}
		s = chainedTo(s)
	}
	r.splitPattern()
	return r
}

// fillFrom takes from one call of the chain the properties that the route still lacks.
func (r *Route) fillFrom(p *link.Program, s *link.Site) {
	if r.Methods == nil {
		r.Methods, r.methodSite = methods(s), s
	}
	if r.Path.Kind == effects.Unknown {
		r.Path = s.Roles[catalog.Path]
		r.ownPath = s.Site.Has(catalog.Route)
	}
	if len(r.Handlers) == 0 {
		r.Handlers = p.Registered(s)
	}
	if r.handlerSite == nil && registers(s) {
		r.handlerSite = s
	}
}

// splitPattern takes the method out of a path such as "POST /orders".
// If a call names a different method, that call wins and the path stays whole.
func (r *Route) splitPattern() {
	words := strings.Fields(r.Path.Text)
	if len(words) != 2 {
		return
	}
	method, path := words[0], words[1]
	if r.Methods == nil || r.Methods[0] == method {
		r.Methods, r.methodSite = []string{method}, nil
		r.Path.Text = path
	}
}

// startsNewRoute reports whether a site is chained to the registration of another route, as in r.POST(…).Any(…).
func startsNewRoute(s *link.Site) bool {
	before := chainedTo(s)
	return before != nil && registers(s) && registers(before)
}

// onlyReads reports whether r.Methods names some methods, and none but GET and HEAD.
func (r Route) onlyReads() bool {
	mayChange := func(method string) bool { return method != http.MethodGet && method != http.MethodHead }
	return len(r.Methods) > 0 && !slices.ContainsFunc(r.Methods, mayChange)
}

// registers reports whether a site names the handler of a route.
func registers(s *link.Site) bool {
	_, named := s.Roles[catalog.Func]
	return named && s.Site.Has(catalog.Route)
}

// chainedTo returns the call whose result is the receiver of a site, or nil.
func chainedTo(s *link.Site) *link.Site {
	isCallResult := s.Recv.Kind == effects.Result // Recv.Index is then the index of that call's site
	isCaptured := s.Recv.Of != ""                 // the call is in an enclosing function
	isEarlier := s.Recv.Index < s.Index
	if !isCallResult || isCaptured || !isEarlier {
		return nil
	}
	return s.In.Sites[s.Recv.Index]
}

// methods returns the HTTP methods that one call names, or nil: its first method, and any further POST or PATCH.
func methods(s *link.Site) []string {
	first := cmp.Or(s.Roles[catalog.Method].Text, s.Notes[note.Method])
	if first == "" {
		return nil
	}
	all := []string{first}
	for _, arg := range s.Args { // Methods("POST", "PATCH")
		if method := wholeConstant(arg); isPostOrPatch(method) && !slices.Contains(all, method) {
			all = append(all, method)
		}
	}
	return all
}

func isPostOrPatch(method string) bool { return method == "POST" || method == "PATCH" }

// Names spells the route as "POST /orders", once for each of POST and PATCH that it takes.
// There is no name unless its path is known.
func (r Route) Names() (names []string) {
	for _, method := range r.Methods {
		if isPostOrPatch(method) && r.hasKnownPath() {
			names = append(names, method+" "+r.path())
		}
	}
	return names
}

// Patterns is like Names, but shows an unknown start of the path as "*", where Names omits it.
func (r Route) Patterns() []string { return r.starred().Names() }

// In the text of a path, sqltext.Hole stands for each part that is not constant.

// starred returns the route with "*" for an unknown start of its path: prefix + "/orders" gives "*/orders".
func (r Route) starred() Route {
	if rest, ok := strings.CutPrefix(r.Path.Text, sqltext.Hole); ok {
		r.Path.Text = "*" + rest
	}
	return r
}

func (r Route) hasKnownPath() bool { return r.ownPath && r.Path.Kind == effects.Const }

// path returns the path without an unknown part at its start, and with "*" for any other unknown part.
func (r Route) path() string {
	path := strings.TrimPrefix(r.Path.Text, sqltext.Hole)
	path = strings.ReplaceAll(path, sqltext.Hole, "*")
	return cmp.Or(path, "/")
}

// allMethods returns every method of the route in upper case, whereas r.Methods may omit those other than
// POST and PATCH. Known is false unless each method is a constant.
func (r Route) allMethods() (all []string, known bool) {
	all = slices.Clone(r.Methods)
	if len(all) > 0 && r.methodSite != nil {
		// In Methods("GET", "PUT") the methods are arguments, and a note lists them if all are constants.
		if _, isArgument := r.methodSite.Roles[catalog.Method]; isArgument {
			all = strings.Fields(r.methodSite.Notes[note.Methods])
		}
		if hasUnknownMethod := len(all) == 0; hasUnknownMethod {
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
