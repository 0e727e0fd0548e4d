package logic

import (
	"hash/maphash"
	"slices"
	"time"

	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/schema/jsonschema"
)

// A Table interns nodes. It is not safe for concurrent use.
type Table struct {
	nodes    []*Node
	free     []Node // allocated, and not in use yet
	ranks    []rank // of the nodes
	index    index
	patterns map[string]*Pattern
	regions  map[string]*Region
	names    map[string]*Region // of one name
	typed    [All]Lit           // literals of sets of types; 0: not made yet
	formats  map[string]*jsonschema.Format
	seen     int // Seens made
	losses   int // how often Make dropped what may mention names

	backtracking time.Duration // so far

	cycles    map[uint64][]int32 // nodes that reach themselves, by hash
	cycleHash map[int32]uint64   // and back
	seed      maphash.Seed

	spare   *Graph   // empty, with room
	scratch key      // of intern
	sorted  []string // of a region
	rest    []Lit    // of a conjunction
}

// NewTable returns a table that holds True alone.
func NewTable() *Table {
	return &Table{
		nodes:    []*Node{{Kind: Constant, Of: All}},
		ranks:    []rank{0},
		index:    newIndex(),
		patterns: map[string]*Pattern{},
		regions:  map[string]*Region{},
		names:    map[string]*Region{},
		formats:  map[string]*jsonschema.Format{},

		cycles:    map[uint64][]int32{},
		cycleHash: map[int32]uint64{},
		seed:      maphash.MakeSeed(),
	}
}

// Seen returns a new way of seeing values, equal to no other.
func (t *Table) Seen() *Seen {
	t.seen++
	return &Seen{ID: t.seen}
}

// Len returns the number of nodes.
func (t *Table) Len() int { return len(t.nodes) }

// Node returns a literal's node.
func (t *Table) Node(l Lit) *Node { return t.nodes[l.Node()] }

// intern returns the positive literal of the node, whose arguments are in
// canonical order. It copies them if the node is new.
func (t *Table) intern(n Node) Lit {
	k := n.appendLabel(t.scratch[:0])
	for _, arg := range n.Args {
		k.lit(arg)
	}
	t.scratch = k
	slot := t.index.find(k)
	if slot.node != 0 {
		return Lit(slot.node << 1)
	}
	id := int32(len(t.nodes))
	t.index.add(slot, k)
	if n.Kind != Typed {
		n.Of = speaksOf[n.Kind]
	}
	n.Args = slices.Clone(n.Args)
	t.ranks = append(roomy(t.ranks), t.rank(&n))
	t.store(n)
	return Lit(id << 1)
}

// store adds a node. Nodes are allocated in blocks, and never move.
func (t *Table) store(n Node) {
	if len(t.free) == 0 {
		t.free = make([]Node, min(len(t.nodes), 128))
	}
	if n.member, n.last, n.record = 0, nil, nil; n.Kind == Every {
		if name, single := n.Region.Single(); single {
			n.member = value.SignatureOf(name)
		}
	}
	t.free[0] = n
	t.nodes, t.free = append(roomy(t.nodes), &t.free[0]), t.free[1:]
}

// Requires states that an object has the member of a region of one name.
func (t *Table) Requires(name *Region) Lit {
	if name.required == True {
		name.required = t.intern(Node{Kind: Required, Text: name.Names[0], Region: name})
	}
	return name.required
}

// Every states that all members in the region satisfy a literal.
func (t *Table) Every(region *Region, l Lit) Lit {
	if l == True || region.Empty() {
		return True
	}
	if last := &region.every; last.of != l {
		last.of, last.is = l, t.intern(Node{Kind: Every, Region: region, Args: []Lit{l}})
	}
	return region.every.is
}

// Make returns the node with its arguments, simplified. Its Args are ignored.
func (t *Table) Make(n Node, args []Lit) Lit {
	switch n.Kind {
	case Constant:
		return True
	case And:
		return t.And(args...)
	case OneOf:
		return t.OneOf(args...)
	case Typed:
		return t.Type(n.Of)
	case Enum:
		return t.Enum(n.Values)
	case Required:
		return t.Requires(t.Name(n.Text))
	case Every:
		return t.Every(n.Region, args[0])
	case Names:
		if args[0] == True || n.Region.Empty() {
			return True
		}
	case Mention: // of a schema for the names that no keyword lists, if it has one
		if len(args) > 0 && args[0] == True {
			return True
		}
		args = nil
	case MinProps, MinLength:
		if n.N <= 0 {
			return True
		}
	case MaxProps:
		if n.Region.Empty() {
			return True
		}
	case Each:
		if args[0] == True || n.N >= n.M {
			return True
		}
	case AtLeast:
		if n.N <= 0 {
			t.losses++
			return True
		}
		if args[0] == False {
			t.losses++
			return t.Type(All &^ Array)
		}
	case AtMost:
		if args[0] == False {
			t.losses++
			return True
		}
	}
	n.Args = args
	return t.intern(n)
}

// Type states that the value has one of the types.
func (t *Table) Type(of Types) Lit {
	switch {
	case of == All:
		return True
	case of == 0:
		return False
	case of&Null != 0: // one node for a set of types and its complement
		return t.Type(All &^ of).Not()
	}
	if t.typed[of] == 0 {
		t.typed[of] = t.intern(Node{Kind: Typed, Of: of})
	}
	return t.typed[of]
}

// TypesOf returns the types that a literal of a Typed node lets in.
func (t *Table) TypesOf(l Lit) Types {
	of := t.Node(l).Of
	if l.Negative() {
		return All &^ of
	}
	return of
}

// OneOf states that exactly one of the literals holds.
func (t *Table) OneOf(args ...Lit) Lit {
	kept := make([]Lit, 0, len(args))
	for _, arg := range args {
		switch arg {
		case False:
		case True: // then none of the others may hold
			t.losses++
			others := slices.DeleteFunc(slices.Clone(args), func(l Lit) bool { return l == False })
			i := slices.Index(others, True)
			others = slices.Delete(others, i, i+1)
			for j := range others {
				others[j] = others[j].Not()
			}
			return t.And(others...)
		default:
			kept = append(kept, arg)
		}
	}
	switch len(kept) {
	case 0:
		return False
	case 1:
		return kept[0]
	}
	if t.apart(kept) {
		return t.Or(kept...)
	}
	t.Sort(kept)
	return t.intern(Node{Kind: OneOf, Args: kept})
}

// apart reports whether the literals enumerate scalars, each its own: that is
// how an enum is written whose values have titles.
func (t *Table) apart(lits []Lit) bool {
	seen := map[string]bool{}
	for _, l := range lits {
		n := t.Node(l)
		if n.Kind != Enum || l.Negative() || n.compound() {
			return false
		}
		for _, v := range n.Values {
			if seen[v.Key()] {
				return false
			}
			seen[v.Key()] = true
		}
	}
	return true
}
