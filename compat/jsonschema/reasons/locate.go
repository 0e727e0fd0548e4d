package reasons

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// A Location is the sub-schemas of a text that speak of the values at a path,
// as far as the text follows the path.
type Location struct {
	Trail []*compile.Part // the statements that lead there, from the root
	Whole bool            // it is the end of the path, not a parent
	sites []compile.Applied
}

// Locate follows a path from a schema's root.
func Locate(root *compile.Site, path []compile.Step) Location { return Start(root).along(path) }

func (l Location) along(path []compile.Step) Location {
	for _, step := range path {
		l = l.Down(step)
	}
	return l
}

// Start is the location of a schema's root.
func Start(root *compile.Site) Location { return Location{sites: root.InPlace(), Whole: true} }

// Down follows one more step. From a parent of the path's end it leads nowhere.
func (l Location) Down(step compile.Step) Location {
	if !l.Whole {
		return l
	}
	part, via := follow(l.sites, step)
	if part == nil {
		l.Whole = false
		return l
	}
	down := Location{Trail: slices.Concat(l.Trail, via, []*compile.Part{part}), sites: part.Sub.InPlace(), Whole: true}
	for s, other := range l.statements { // parts of an allOf may speak of the same member
		if other != part && other.Sub != nil && other.Step == part.Step && len(down.sites) < maxSites {
			for _, more := range other.Sub.InPlace() {
				down.sites = append(down.sites, compile.Applied{Site: more.Site, Via: slices.Concat(s.Via, []*compile.Part{other}, more.Via)})
			}
		}
	}
	return down
}

// maxSites bounds the sub-schemas that several statements bring to a location.
const maxSites = 16

// Below is Down for those who do not ask for the trail: it leaves statements
// unlisted where it can, and the trail out.
func (l Location) Below(step compile.Step) Location {
	if !l.Whole {
		return l
	}
	if sub := l.property(step); sub != nil {
		return Location{sites: sub.InPlace(), Whole: true}
	}
	part, _ := follow(l.sites, step)
	if part == nil {
		return Location{sites: l.sites}
	}
	return Location{sites: part.Sub.InPlace(), Whole: true}
}

// property returns the sub-schema that properties has for the member that the
// step leads to, if the first site says so.
func (l Location) property(step compile.Step) *compile.Site {
	if step.Region == nil {
		return nil
	}
	name, single := step.Region.Single()
	if !single {
		return nil
	}
	sub, _ := l.sites[0].Property(name)
	return sub
}

// follow finds the statement that leads along the step: one for just these
// values rather than one for more.
func follow(sites []compile.Applied, step compile.Step) (best *compile.Part, via []*compile.Part) {
	for _, s := range sites {
		parts := s.Parts()
		for i := range parts {
			part := &parts[i]
			if part.Sub != nil && part.Step == step {
				return part, s.Via
			}
			if best == nil && part.Sub != nil && part.Keyword != "properties" && leads(part.Step, step) {
				best, via = part, s.Via
			}
		}
	}
	return best, via
}

func leads(part, step compile.Step) bool {
	if step.Items {
		return part.Items && part.From <= step.From && step.From < part.To
	}
	if part.Region == nil {
		return false
	}
	if name, ok := step.Region.Single(); ok {
		return part.Region.Has(name) == logic.Yes
	}
	return part.Region == step.Region || part.Region.Complement && step.Region.Complement
}

// Find returns the statement with the keyword and name at the location, with
// the trail that leads to it, which ends with it. Without one it returns nil
// and the location's own trail.
func (l Location) Find(keyword, name string) (*compile.Part, []*compile.Part) {
	for s, part := range l.statements {
		if part.Keyword == keyword && part.Name == name {
			return part, slices.Concat(l.Trail, s.Via, []*compile.Part{part})
		}
	}
	return nil, l.nearest()
}

// nearest is the trail to the sub-schema that would hold a statement.
func (l Location) nearest() []*compile.Part {
	if len(l.sites) > 1 && len(l.sites[0].Parts()) == 1 && (l.sites[0].MayApplyInPlace() || l.sites[0].Nullable() != nil) { // nothing but a reference, or null beside it
		return slices.Concat(l.Trail, l.sites[1].Via)
	}
	return l.Trail
}

// statements yields those of all sub-schemas at the location.
func (l Location) statements(yield func(compile.Applied, *compile.Part) bool) {
	for _, s := range l.sites {
		parts := s.Parts()
		for i := range parts {
			if !yield(s, &parts[i]) {
				return
			}
		}
	}
}

// Sites lists the sub-schemas at the location.
func (l Location) Sites() []compile.Applied { return l.sites }

// Has reports whether some statement at the location has the keyword.
func (l Location) Has(keyword string) bool {
	for _, part := range l.statements {
		if part.Keyword == keyword {
			return true
		}
	}
	return false
}

// Lacks reports whether the text certainly declares no property of the name at the location.
func (l Location) Lacks(name string) bool {
	for _, part := range l.statements {
		if part.Keyword == "properties" && part.Name == name {
			return false
		}
		if hasBranches(part) {
			if text := part.Doc.Source(part.Node()); strings.Contains(text, `"$`) || strings.Contains(text, `"`+name+`"`) {
				return false
			}
		}
	}
	return l.Whole
}

// Declared lists the names in a region that the text declares as properties.
func (l Location) Declared(region *logic.Region) []string {
	var names []string
	known := map[string]bool{}
	for _, part := range l.statements {
		if part.Keyword == "properties" && !known[part.Name] && region.Has(part.Name) == logic.Yes {
			known[part.Name] = true
			names = append(names, part.Name)
		}
	}
	return names
}

// enumerated lists the values in enumerations that a formula states of the
// values at a path, whatever the branch, by key.
func enumerated(t *logic.Table, root logic.Lit, path []compile.Step) []*value.Value {
	e := &enumeration{table: t, values: map[string]*value.Value{}, seen: map[[2]int]bool{}}
	e.visit(root, path)
	list := make([]*value.Value, 0, len(e.values))
	for _, v := range e.values {
		list = append(list, v)
	}
	slices.SortFunc(list, func(a, b *value.Value) int { return strings.Compare(a.Key(), b.Key()) })
	return list
}

type enumeration struct {
	table  *logic.Table
	values map[string]*value.Value
	seen   map[[2]int]bool // by literal and steps left
}

func (e *enumeration) visit(l logic.Lit, path []compile.Step) {
	n := e.table.Node(l)
	if key := [2]int{int(l), len(path)}; !n.Kind.Atom() {
		if e.seen[key] {
			return
		}
		e.seen[key] = true
	}
	switch {
	case n.Kind == logic.And || n.Kind == logic.OneOf:
		for _, arg := range n.Args {
			e.visit(arg.With(l.Negative()), path)
		}
	case l.Negative():
	case n.Kind == logic.Enum && len(path) == 0:
		for _, v := range n.Values {
			e.values[v.Key()] = v
		}
	case len(path) == 0:
	case n.Kind == logic.Every && path[0].Region != nil && overlap(n.Region, path[0].Region):
		e.visit(n.Args[0], path[1:])
	case n.Kind == logic.Each && path[0].Items && n.N < path[0].To && path[0].From < n.M:
		e.visit(n.Args[0], path[1:])
	}
}

func overlap(a, b *logic.Region) bool {
	if name, ok := b.Single(); ok {
		return a.Has(name) == logic.Yes
	}
	return a == b
}

// Children lists the statements that lead to members and items.
func (l Location) Children() []*compile.Part {
	list := make([]*compile.Part, 0, len(l.sites[len(l.sites)-1].Parts()))
	for _, part := range l.statements {
		if part.Sub != nil && !part.Step.Here() {
			list = append(list, part)
		}
	}
	return list
}
