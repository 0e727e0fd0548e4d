package lenient

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

type viewKey struct {
	node  int32
	place Place
}

// view rewrites a sub-schema of the reader at a place.
func (l *Lens) view(schema logic.Lit, at Place) logic.Ref {
	if l.unchanged(schema, at) || l.clear(at) {
		return l.graph.Lit(schema)
	}
	key := viewKey{schema.Node(), at}
	r, ok := l.views[key]
	if at.reader.words == l.beyond || !ok && (len(l.views)-l.before.views > maxViews || !l.spend(1)) {
		return l.tooLarge()
	}
	if !ok {
		r = l.graph.Cell()
		l.views[key] = r
		if positive, s := schema.With(schema.Negative()), l.split(at); s != nil {
			l.graph.Set(r, caseView{l, s, map[string]logic.Ref{}}.view(positive, s.all))
		} else {
			l.graph.Set(r, l.viewNode(l.table.Node(schema), positive, at))
		}
	}
	if schema.Negative() {
		return r.Not()
	}
	return r
}

// unchanged reports whether a statement says the same once names are dropped: it is
// flat, or of one member, whose name the reader knows, and flat of that.
func (l *Lens) unchanged(schema logic.Lit, at Place) bool {
	switch n := l.table.Node(schema); n.Kind {
	case logic.Mention:
		return true
	case logic.Required:
		return l.knowsName(at, n.Region) == logic.Yes
	case logic.Every:
		return n.OfOneMember() && l.flat(n.Args[0]) && l.knowsName(at, n.Region) == logic.Yes
	}
	return l.flat(schema)
}

// knowsName reports whether the reader knows the one name of a statement. Unless a tag
// rules out the statement's branch, it does.
func (l *Lens) knowsName(at Place, name *logic.Region) logic.Truth {
	switch {
	case l.tagOf(at.reader) != nil:
		return logic.Unknown // it depends on the case
	case !at.pruned:
		return logic.Yes
	}
	return l.facts(at.reader.words).knows(l.table).Has(name.Names[0])
}

// ofName returns one view if the reader knows the name, and another if not.
func (l *Lens) ofName(at Place, name *logic.Region, known func() logic.Ref, unknown logic.Lit) logic.Ref {
	switch l.knowsName(at, name) {
	case logic.Yes:
		return known()
	case logic.No:
		return l.graph.Lit(unknown)
	}
	return l.doubt(unmatched)
}

// tellsApart reports whether the classes of names at a location lie wholly inside or
// outside a region.
func (f *facts) tellsApart(region *logic.Region) bool {
	return f.free || !slices.ContainsFunc(region.Patterns, func(p *logic.Pattern) bool { return !slices.Contains(f.spoken, p) }) &&
		(len(f.patterns) == 0 && !f.all || len(logic.Difference(region.Names, f.names.Names)) == 0)
}

func (l *Lens) viewNode(n *logic.Node, self logic.Lit, at Place) logic.Ref {
	switch n.Kind {
	case logic.And, logic.OneOf:
		args := make([]logic.Ref, len(n.Args))
		for i, arg := range n.Args {
			args[i] = l.view(arg, at)
		}
		return l.graph.Node(logic.Node{Kind: n.Kind}, args...)
	case logic.Enum:
		return l.viewEnum(n.Values, at)
	case logic.Required:
		return l.ofName(at, n.Region, func() logic.Ref { return l.graph.Lit(self) }, l.table.Type(logic.Object).Not())
	case logic.Every:
		if n.OfOneMember() {
			return l.ofName(at, n.Region, func() logic.Ref {
				return l.graph.Every(n.Region, l.view(n.Args[0], l.down(at, nameStep(n.Region.Names[0]))))
			}, logic.True)
		}
		return l.viewEvery(n, self, at)
	case logic.Names, logic.MinProps, logic.MaxProps:
		return l.viewCount(n, self, at)
	case logic.Each:
		return l.viewEach(n, at)
	case logic.AtLeast, logic.AtMost, logic.Unique:
		return l.viewItems(n, self, at)
	}
	return l.graph.Lit(self)
}

// viewEvery keeps what is said of known names; members with other names are
// dropped before the reader looks.
func (l *Lens) viewEvery(n *logic.Node, self logic.Lit, at Place) logic.Ref {
	f := l.facts(at.reader.words)
	if at.pruned && !f.tellsApart(n.Region) {
		return l.tooLarge()
	}
	known := f.knows(l.table)
	unknown := func(p *logic.Pattern) bool { return at.pruned && !slices.Contains(f.patterns, p) }
	if l.flat(n.Args[0]) && (known.Everything() || !n.Region.Complement && !slices.ContainsFunc(n.Region.Patterns, unknown)) {
		return l.graph.Lit(self)
	}
	if l.flat(n.Args[0]) && len(n.Region.Patterns)+len(known.Patterns) == 0 {
		return l.graph.Lit(l.table.Every(l.table.Region(false, logic.Difference(known.Names, n.Region.Names), nil), n.Args[0]))
	}
	classes, ok := l.members(at)
	if !ok {
		return l.tooLarge()
	}
	l.spend(len(classes))
	var forbidden []string
	var parts []logic.Ref
	for _, c := range classes {
		in := c.step.in(n.Region)
		if in != logic.No {
			in = min(in, c.step.in(known))
		}
		if in == logic.No {
			continue
		}
		name, single := c.region.Single()
		if n.Args[0] == logic.False && single && in == logic.Yes {
			forbidden = append(forbidden, name)
			continue
		}
		says := l.view(n.Args[0], l.down(at, c.step))
		if in == logic.Unknown {
			says = l.graph.Or(says, l.doubt(unmatched))
		}
		parts = append(parts, l.every(c, says))
	}
	if len(forbidden) > 0 {
		parts = append(parts, l.graph.Every(l.table.Region(false, forbidden, nil), l.never()))
	}
	return l.graph.And(parts...)
}

// viewCount makes propertyNames and the counts speak of known names only.
func (l *Lens) viewCount(n *logic.Node, self logic.Lit, at Place) logic.Ref {
	known := l.facts(at.reader.words).knows(l.table)
	if known.Everything() || !n.Region.Everything() {
		return l.graph.Lit(self)
	}
	var args []logic.Ref
	for _, arg := range n.Args {
		args = append(args, l.graph.Lit(arg))
	}
	return l.graph.Node(logic.Node{Kind: n.Kind, N: n.N, Region: known}, args...)
}

func (l *Lens) viewEach(n *logic.Node, at Place) logic.Ref {
	var parts []logic.Ref
	for _, c := range l.items(n.N, n.M, max(l.facts(at.reader.words).indices, l.facts(at.writer.words).indices)) {
		parts = append(parts, l.every(c, l.view(n.Args[0], l.down(at, c.step))))
	}
	return l.graph.And(parts...)
}

// viewItems serves statements about all items at once: contains, whose schema
// must look the same at each item, the numbers of items, which dropping names
// leaves alone, and uniqueItems, which it may not.
func (l *Lens) viewItems(n *logic.Node, self logic.Lit, at Place) logic.Ref {
	if n.Kind != logic.Unique && n.Args[0] == logic.True {
		return l.graph.Lit(self)
	}
	r, w := l.facts(at.reader.words), l.facts(at.writer.words)
	var places []Place
	known := map[Place]bool{}
	for _, c := range l.items(0, logic.Endless, max(r.indices, w.indices)) {
		if p := l.down(at, c.step); !known[p] {
			known[p] = true
			places = append(places, p)
		}
	}
	if !slices.ContainsFunc(places, func(p Place) bool { return !l.clear(p) }) {
		return l.graph.Lit(self)
	}
	if n.Kind != logic.Unique && len(places) > 1 && n.N == least(n.Kind) {
		return l.viewSome(n, at)
	}
	switch {
	case n.Kind == logic.Unique && len(places) == 1:
		return l.graph.Node(logic.Node{Kind: logic.Unique, Text: seenItems, Seen: l.seen(places[0])})
	case n.Kind == logic.Unique || len(places) > 1:
		return l.graph.Node(logic.Node{Kind: logic.Opaque, Text: seenItems, N: int(self.Node())})
	}
	return l.graph.Node(logic.Node{Kind: n.Kind, N: n.N}, l.view(n.Args[0], places[0]))
}

const seenItems = "items that the reader compares after dropping names"

// least returns the count with which a statement about the number of items is
// one about each of them: one at least, or none at all.
func least(k logic.Kind) int {
	if k == logic.AtLeast {
		return 1
	}
	return 0
}

// viewSome states that an item satisfies, or that none does, what looks
// different from item to item.
func (l *Lens) viewSome(n *logic.Node, at Place) logic.Ref {
	var none []logic.Ref
	for _, c := range l.items(0, logic.Endless, max(l.facts(at.reader.words).indices, l.facts(at.writer.words).indices)) {
		none = append(none, l.every(c, l.view(n.Args[0], l.down(at, c.step)).Not()))
	}
	if n.Kind == logic.AtLeast {
		return l.graph.And(append(none, l.graph.Lit(l.table.Type(logic.Array)))...).Not()
	}
	return l.graph.And(none...)
}

// viewEnum spells out objects and arrays, which may hold unknown names beside
// what is listed.
func (l *Lens) viewEnum(values []*value.Value, at Place) logic.Ref {
	var plain []*value.Value
	var branches []logic.Ref
	for _, v := range values {
		if v.Kind < jsondoc.Array {
			plain = append(plain, v)
		} else {
			branches = append(branches, l.viewValue(v, at.reader))
		}
	}
	branches = append(branches, l.graph.Lit(l.table.Enum(plain)))
	return l.graph.Or(branches...)
}

// viewValue states that a value is v once unknown names are dropped.
func (l *Lens) viewValue(v *value.Value, at location) logic.Ref {
	n := len(v.Items) + len(v.Members)
	switch v.Kind {
	case jsondoc.Array:
		parts := []logic.Ref{
			l.graph.Lit(l.table.Type(logic.Array)),
			l.graph.Node(logic.Node{Kind: logic.AtLeast, N: n}, l.always()),
			l.graph.Node(logic.Node{Kind: logic.AtMost, N: n}, l.always()),
		}
		for i, item := range v.Items {
			parts = append(parts, l.every(class{from: i, to: i + 1}, l.viewValue(item, l.next(at, itemStep(i)))))
		}
		return l.graph.And(parts...)
	case jsondoc.Object:
		at = l.settled(at, v)
		known := l.facts(at.words).knows(l.table)
		parts := []logic.Ref{
			l.graph.Lit(l.table.Type(logic.Object)),
			l.graph.Node(logic.Node{Kind: logic.MaxProps, N: n, Region: known}),
		}
		for _, m := range v.Members {
			if known.Has(m.Name) == logic.No {
				return l.never()
			}
			parts = append(parts,
				l.graph.Node(logic.Node{Kind: logic.Required, Text: m.Name}),
				l.every(class{region: l.table.Name(m.Name)}, l.viewValue(m.Value, l.next(at, nameStep(m.Name)))))
		}
		return l.graph.And(parts...)
	}
	return l.graph.Lit(l.table.Enum([]*value.Value{v}))
}
