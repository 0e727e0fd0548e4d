// Package disguise finds the renames that a search for equal neighbours misses, in every format:
// a field that moves to another object, and a field whose bounds change with its name.
package disguise

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// Bounds on the search inside removed and added objects, which may refer to themselves.
const (
	maxDepth  = 4
	maxFields = 10_000
)

// A Place is a field, or a named type. The nil Place is the event.
type Place struct {
	In   *Place
	Name string
}

func (p *Place) String() string {
	var names []string
	for ; p != nil; p = p.In {
		names = append(names, p.Name)
	}
	slices.Reverse(names)
	return strings.Join(names, ".")
}

// A Field is one that only one version has. T is an engine's own form of a field.
type Field[T any] struct {
	Place
	Source   T
	Kind     string // the type without its bounds and null; empty if unknown
	Optional bool
	Renamed  bool // the engine has reported the field as one side of a rename

	outer  *Field[T] // the removed or added field that holds this one, if any
	depth  int
	paired bool
}

// A Search holds the fields that vanish from, and appear in, the objects that both versions have.
// Fields of one object must share the pointer Place.In.
type Search[T any] struct{ Gone, Came []*Field[T] }

// A Pair is a field in both versions, with a warning that lacks only its positions.
type Pair[T any] struct {
	Gone, Came T
	Warning    evctl.Finding
}

// MayPair reports whether fields both vanish and appear.
func (s *Search[T]) MayPair() bool { return len(s.Gone) > 0 && len(s.Came) > 0 }

// Pairs pairs each field at most once. inside lists the fields of the object that a field holds.
func (s *Search[T]) Pairs(inside func(T) []*Field[T]) []Pair[T] {
	if !s.MayPair() {
		return nil
	}
	moved := moves(expand(s.Gone, inside), expand(s.Came, inside))
	return append(moved, s.renames()...)
}

// expand adds the fields inside the given ones, outer ones first.
func expand[T any](fields []*Field[T], inside func(T) []*Field[T]) []*Field[T] {
	all := slices.Clone(fields)
	for i := 0; i < len(all) && all[i].depth < maxDepth && len(all) < len(fields)+maxFields; i++ {
		outer := all[i]
		for _, f := range inside(outer.Source) {
			f.In, f.outer, f.depth = &outer.Place, outer, outer.depth+1
			f.Optional = f.Optional || outer.Optional
			f.Renamed = outer.Renamed
			all = append(all, f)
		}
	}
	return all
}

// moves pairs the fields that have one name in different objects.
func moves[T any](gone, came []*Field[T]) (pairs []Pair[T]) {
	byName := map[string][]*Field[T]{}
	for _, f := range came {
		for _, name := range f.spellings() {
			byName[name] = append(byName[name], f)
		}
	}
	for _, f := range gone {
		for _, name := range f.spellings() {
			if at := slices.IndexFunc(byName[name], f.mayMoveTo); at >= 0 {
				pairs = append(pairs, pair(f, byName[name][at], "field %q was removed and %q was added: if that is a move, readers lose the value"))
			}
		}
	}
	return pairs
}

// spellings returns a field's name with and without its object's, so that address.town meets address_town.
func (f *Field[T]) spellings() []string {
	plain := func(name string) string {
		name = strings.ReplaceAll(name, "_", "")
		return strings.ToLower(strings.ReplaceAll(name, "-", ""))
	}
	if f.In == nil {
		return []string{plain(f.Name)}
	}
	return []string{plain(f.In.Name + f.Name), plain(f.Name)}
}

func (f *Field[T]) mayMoveTo(to *Field[T]) bool {
	isReported := f.Renamed && to.Renamed || f.isPaired() || to.isPaired()
	mayPass := f.Optional || to.Optional
	// Whole objects that come and go in different places share names by chance.
	isRelated := f.outer == nil || to.outer == nil || f.outermost().In == to.outermost().In
	return f.In != to.In && f.Kind == to.Kind && mayPass && isRelated && !isReported
}

func (f *Field[T]) isPaired() bool { return f != nil && (f.paired || f.outer.isPaired()) }

func (f *Field[T]) outermost() *Field[T] {
	for f.outer != nil {
		f = f.outer
	}
	return f
}

// renames pairs the optional fields that are left with neighbours of their kind, in order.
func (s *Search[T]) renames() (pairs []Pair[T]) {
	type slot struct {
		object *Place
		kind   string
	}
	isLeft := func(f *Field[T]) bool { return !f.paired && !f.Renamed && f.Kind != "" }
	appeared := map[slot][]*Field[T]{}
	for _, f := range s.Came {
		if at := (slot{f.In, f.Kind}); isLeft(f) {
			appeared[at] = append(appeared[at], f)
		}
	}
	for _, f := range s.Gone {
		at := slot{f.In, f.Kind}
		like := appeared[at]
		hasOtherName := len(like) > 0 && like[0].Name != f.Name // a name may only change its branch of a union
		if f.Optional && isLeft(f) && hasOtherName {
			pairs = append(pairs, pair(f, like[0], "optional field %q was removed and %q of a similar type was added: if that is a rename, readers lose the value"))
			appeared[at] = like[1:]
		}
	}
	return pairs
}

func pair[T any](gone, came *Field[T], format string) Pair[T] {
	gone.paired, came.paired = true, true
	from, to := gone.String(), came.String()
	f := rules.IgnoredChange.At(evctl.Position{}, format, from, to)
	newvalue.Set(&f, to)
	f.Key = from
	f.Remedy = "keep " + from + " beside " + to + ", and write both until every consumer has upgraded"
	return Pair[T]{gone.Source, came.Source, f}
}
