// Package paved finds how a program uses pavedroad, called the library here: which routes its middleware wraps,
// which options its parts are given, and whether their loops run.
//
// Terms:
//   - A part is a component of the library, such as its relay, its inbox or its idempotency middleware.
//   - The middleware is the idempotency middleware. Its methods Handle and Wrap (deprecated) wrap a handler.
//   - The role of a site says which of the library's functions it calls; package note lists the roles.
//   - A command is a main package. Sites in different commands do not affect each other.
//   - A group is a subrouter, as in router.Group("/orders"), and that router is its parent.
package paved

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// maxDepth bounds the calls that a value is followed through.
const maxDepth = 6

// An Index holds the uses of the library in one program.
type Index struct {
	program *link.Program
	sites   map[string][]*link.Site // by role
	funcs   trace.Funcs             // without those of libraries

	scopes       []scope
	groups       map[string][]*link.Site   // see [Groups]
	routeRouters map[*link.Site]*routerSet // caches routersOf
}

// New returns the index of a program, which is built once.
func New(p *link.Program) *Index { return link.Shared(p, build) }

func build(p *link.Program) *Index {
	x := &Index{program: p, sites: map[string][]*link.Site{}, funcs: trace.Funcs{}, routeRouters: map[*link.Site]*routerSet{}}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		x.funcs[f.Key] = f
		for _, s := range f.Sites {
			if role := Note(s, note.Role); role != "" {
				x.sites[role] = append(x.sites[role], s)
			}
		}
	}
	if len(x.sites[note.RoleWrap]) > 0 {
		x.groups = Groups(p)
		x.findScopes()
	}
	return x
}

// Sites returns the sites with a role.
func (x *Index) Sites(role string) []*link.Site { return x.sites[role] }

// Note returns a note of a site, or of the library's method that the site calls through an interface.
func Note(s *link.Site, name string) string {
	if text := s.Notes[name]; text != "" {
		return text
	}
	for _, t := range s.Targets {
		if text := libraryNote(t, name); text != "" {
			return text
		}
	}
	return ""
}

// libraryNote returns a note of a callee that is a library's method. The summary of such a method has one site.
func libraryNote(t link.Target, name string) string {
	if !t.Library {
		return ""
	}
	summary := t.Func.Func // the effects.Func that the link.Func embeds
	return summary.Sites[0].Notes[name]
}

func hasRole(s *link.Site, role string) bool { return Note(s, note.Role) == role }

// operand returns a value of a site as an operand.
func operand(s *link.Site, v effects.Value) trace.Operand { return trace.Operand{Value: v, In: s.In} }

// inOtherCommand reports whether two sites stand in different main packages.
func (x *Index) inOtherCommand(a, b *link.Site) bool {
	one, other := packageOf(a.In), packageOf(b.In)
	return one != other && x.isCommand(one) && x.isCommand(other)
}

func (x *Index) isCommand(pkg string) bool { return x.funcs[pkg+".main"] != nil }

func packageOf(f *link.Func) string { return catalog.Entry{Func: f.Key}.Package() }

// Reaches returns a site with a role in a function or in its direct or indirect callees, or nil.
func (x *Index) Reaches(f *link.Func, role string) *link.Site {
	return x.reachesAvoiding(f, role, nil)
}

// reachesAvoiding is Reaches without the paths through some functions.
func (x *Index) reachesAvoiding(f *link.Func, role string, avoided map[*link.Func]bool) *link.Site {
	if len(x.sites[role]) == 0 {
		return nil
	}
	seen := map[*link.Func]bool{f: true}
	for queue := []*link.Func{f}; len(queue) > 0; queue = queue[1:] {
		for _, s := range queue[0].Sites {
			if hasRole(s, role) {
				return s
			}
			for _, t := range s.Targets {
				if !seen[t.Func] && !avoided[t.Func] {
					seen[t.Func] = true
					queue = append(queue, t.Func)
				}
			}
		}
	}
	return nil
}
