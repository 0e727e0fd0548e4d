package logic

import (
	"slices"
	"strings"
)

// A Region is a set of property names: those listed and those that match a
// pattern; if Complement is set, all others, of which Within leaves those that
// match all its patterns. Regions of one table are equal only if they are one
// pointer.
type Region struct {
	ID         int
	Names      []string // ascending
	Patterns   []*Pattern
	Complement bool
	Within     []*Pattern
	hash       uint64              // of what it says; see ranking
	required   Lit                 // see Requires; True until it is asked
	listed     map[string]struct{} // Names, if they are many and often asked for
	asked      int
	every      struct{ of, is Lit } // what Every was asked last: versions mostly say the same of a name
	outside    *Region              // once Outside is asked
}

// Has reports whether the name lies in the region.
func (r *Region) Has(name string) Truth {
	in := TruthOf(r.Lists(name))
	for _, p := range r.Patterns {
		if in == Yes {
			break
		}
		in = max(in, p.Matches(name))
	}
	if !r.Complement {
		return in
	}
	in = in.Not()
	for _, p := range r.Within {
		if in == No {
			break
		}
		in = min(in, p.Matches(name))
	}
	return in
}

// Lists reports whether the name is among Names.
func (r *Region) Lists(name string) bool {
	if len(r.Names) <= 8 {
		return slices.Contains(r.Names, name)
	}
	if r.asked++; r.asked < len(r.Names) {
		_, ok := slices.BinarySearch(r.Names, name)
		return ok
	}
	if r.listed == nil {
		r.listed = make(map[string]struct{}, len(r.Names))
		for _, name := range r.Names {
			r.listed[name] = struct{}{}
		}
	}
	_, ok := r.listed[name]
	return ok
}

// Required returns what [Table.Requires] has made of a region, or True if nobody has asked.
func (r *Region) Required() Lit { return r.required }

// Single returns the region's only name, if it is one listed name.
func (r *Region) Single() (string, bool) {
	if r.Complement || len(r.Patterns) > 0 || len(r.Names) != 1 {
		return "", false
	}
	return r.Names[0], true
}

// Everything reports whether every name lies in the region.
func (r *Region) Everything() bool {
	return r.Complement && len(r.Names)+len(r.Patterns)+len(r.Within) == 0
}

// Empty reports whether no name lies in the region.
func (r *Region) Empty() bool {
	return !r.Complement && len(r.Names) == 0 && len(r.Patterns) == 0
}

// Region returns the table's region of the names and patterns.
func (t *Table) Region(complement bool, names []string, patterns []*Pattern) *Region {
	return t.RegionWithin(complement, names, patterns, nil)
}

// RegionWithin returns the table's region, narrowed to names that match all
// the patterns in within; only a complement can be narrowed.
func (t *Table) RegionWithin(complement bool, names []string, patterns, within []*Pattern) *Region {
	t.sorted = append(t.sorted[:0], names...)
	slices.Sort(t.sorted)
	r := Region{Names: slices.Compact(t.sorted), Patterns: sortPatterns(patterns), Complement: complement, Within: sortPatterns(within)}
	if name, single := r.Single(); single {
		return t.Name(name)
	}
	t.scratch = r.appendKey(t.scratch[:0])
	if known, ok := t.regions[string(t.scratch)]; ok {
		return known
	}
	r.Names = slices.Clone(r.Names)
	made := t.newRegion(r, t.scratch)
	t.regions[string(t.scratch)] = made
	return made
}

func (t *Table) newRegion(r Region, k key) *Region {
	var said ranking
	said.text(k)
	r.ID, r.hash = len(t.regions)+len(t.names), said.hash
	return &r
}

func sortPatterns(patterns []*Pattern) []*Pattern {
	patterns = slices.Clone(patterns)
	slices.SortFunc(patterns, func(a, b *Pattern) int { return strings.Compare(a.Source, b.Source) })
	return slices.Compact(patterns)
}

// Name returns the region of one name.
func (t *Table) Name(name string) *Region {
	r, ok := t.names[name]
	if !ok {
		one := Region{Names: []string{name}}
		t.scratch = one.appendKey(t.scratch[:0])
		r = t.newRegion(one, t.scratch)
		t.names[name] = r
	}
	return r
}

// Outside returns the complement of a region that is none itself.
func (t *Table) Outside(r *Region) *Region {
	if r.outside == nil {
		r.outside = t.Region(true, r.Names, r.Patterns)
	}
	return r.outside
}

// Everything returns the region of all names.
func (t *Table) Everything() *Region { return t.Region(true, nil, nil) }

// Union merges two ascending lists of distinct names into a new one.
func Union(a, b []string) []string {
	all := make([]string, 0, max(len(a), len(b))+min(len(a), len(b), 4))
	for len(a) > 0 && len(b) > 0 {
		switch strings.Compare(a[0], b[0]) {
		case 0:
			all, a, b = append(all, a[0]), a[1:], b[1:]
		case -1:
			all, a = append(all, a[0]), a[1:]
		default:
			all, b = append(all, b[0]), b[1:]
		}
	}
	return append(append(all, a...), b...)
}

// Difference returns the names of one ascending list that another one lacks.
func Difference(a, b []string) (names []string) {
	for _, name := range a {
		for len(b) > 0 && b[0] != name && b[0] < name {
			b = b[1:]
		}
		if len(b) > 0 && b[0] == name {
			b = b[1:]
		} else {
			names = append(names, name)
		}
	}
	return names
}
