package search

import (
	"iter"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
)

// findMentioned lists the names and patterns in the atoms: where a demand
// leaves a member's name open, these are the names that differ.
func (o *object) findMentioned() {
	if o.seen {
		return
	}
	o.seen = true
	var regions []*logic.Region
	known := map[*logic.Region]bool{}
	for _, x := range o.facts {
		switch n := o.table.Node(x.lit); n.Kind {
		case logic.Required:
			o.mentioned = append(o.mentioned, n.Text)
		case logic.Every, logic.Names, logic.MinProps, logic.MaxProps:
			if name, single := n.Region.Single(); single {
				o.mentioned = append(o.mentioned, name)
			} else if !known[n.Region] {
				known[n.Region] = true
				regions = append(regions, n.Region)
			}
		}
	}
	for _, r := range o.records {
		o.work += len(r.Fields)
		for _, field := range r.Fields {
			o.mentioned = append(o.mentioned, o.table.Node(field.Lit).Region.Names[0])
		}
	}
	if len(regions) > 0 { // a closed object lists them again, in order
		longest := slices.MaxFunc(regions, func(a, b *logic.Region) int { return len(a.Names) - len(b.Names) })
		o.mentioned = slices.DeleteFunc(o.mentioned, longest.Lists)
	}
	slices.Sort(o.mentioned)
	o.mentioned = slices.Compact(o.mentioned)
	for _, r := range regions {
		o.work += len(r.Names)
		if len(o.mentioned) == 0 {
			o.mentioned = r.Names
		} else if len(r.Names) > 0 {
			o.mentioned = logic.Union(o.mentioned, r.Names)
		}
		o.mention(r)
	}
	o.work += len(o.facts) + len(o.mentioned)
}

// mention notes the patterns of a region.
func (o *object) mention(r *logic.Region) {
	for _, list := range [][]*logic.Pattern{r.Patterns, r.Within} {
		for _, p := range list {
			if p.Compiled != nil && !slices.Contains(o.patterns, p) {
				o.patterns = append(o.patterns, p)
			}
		}
	}
}

// candidatesIn yields the names at hand that may lie in a region, those of members first.
func (o *object) candidatesIn(r *logic.Region) iter.Seq[string] {
	return func(yield func(string) bool) {
		placed := o.members
		for _, m := range placed {
			if !yield(m.name) {
				return
			}
		}
		names := r.Names
		if r.Complement || len(r.Patterns) > 0 {
			o.findMentioned()
			names = o.mentioned
		}
		o.work += len(placed) + len(names)
		if r.Complement {
			names = logic.Difference(names, r.Names)
		}
		for _, name := range names {
			if !slices.ContainsFunc(placed, func(m *member) bool { return m.name == name }) && !yield(name) {
				return
			}
		}
	}
}
