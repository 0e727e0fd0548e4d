package logic

import (
	"encoding/binary"
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/decimal"
	"github.com/evctl/evctl/compat/jsonschema/value"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Decode brings what [Table.Encode] wrote into this table, where it shares its
// nodes with all that says the same. It reports false for bytes of another shape;
// it takes a checksum to tell that they mean what they meant.
func (t *Table) Decode(data []byte) (roots []Lit, ok bool) {
	d := decoder{table: t, rest: data}
	g := NewGraph(t)
	defer g.Release()
	g.wording = verbatim
	refs := d.refs(nil)
	var args []Ref
	for g.Len() < d.met && !d.damaged {
		n := d.node()
		args = d.refs(args[:0])
		d.want(takes(n.Kind, len(args)))
		g.Node(n, args...)
	}
	if !d.want(len(d.rest) == 0) || !g.guarded() {
		return nil, false
	}
	for _, r := range refs {
		roots = append(roots, g.Resolve(r))
	}
	return roots, true
}

// guarded reports whether each cycle of a graph without cells leads through a
// member or an item, as those of compiled schemas do.
func (g *Graph) guarded() bool {
	met, done := make([]bool, g.Len()), make([]bool, g.Len())
	var loops func(Ref) bool
	loops = func(r Ref) bool {
		if v := &g.vertices[r>>1]; !met[r>>1] {
			met[r>>1] = true
			done[r>>1] = g.nodes[v.node].Kind.Atom() || !slices.ContainsFunc(v.args, loops)
		}
		return !done[r>>1]
	}
	for i := range g.vertices {
		if loops(Ref(i << 1)) {
			return false
		}
	}
	return true
}

// takes reports whether a kind of node can have so many arguments.
func takes(k Kind, args int) bool {
	switch k {
	case And, OneOf, Mention:
		return true
	case Every, Names, Each, AtLeast, AtMost:
		return args == 1
	}
	return args == 0
}

// A decoder reads zeros once it has met damage.
type decoder struct {
	table   *Table
	rest    []byte
	met     int // nodes that were referred to
	regions []*Region
	damaged bool
}

func (d *decoder) want(ok bool) bool {
	d.damaged = d.damaged || !ok
	return !d.damaged
}

func (d *decoder) number(most int) int {
	n, size := binary.Uvarint(d.rest)
	if !d.want(size > 0 && n <= uint64(most)) {
		return 0
	}
	d.rest = d.rest[size:]
	return int(n)
}

// count reads the length of what takes a byte apiece at least.
func (d *decoder) count() int {
	if n := d.number(Endless); d.want(n <= len(d.rest)) {
		return n
	}
	return 0
}

func (d *decoder) text() string {
	n := d.count()
	text := string(d.rest[:n])
	d.rest = d.rest[n:]
	return text
}

func (d *decoder) refs(list []Ref) []Ref {
	for range d.count() {
		r := d.number(d.met<<1 | 1)
		list, d.met = append(list, Ref(r)), max(d.met, r>>1+1)
	}
	return list
}

func (d *decoder) node() Node {
	n := Node{Kind: Kind(d.number(int(Opaque))), Open: d.number(1) == 1, Of: Types(d.number(All)), N: d.number(Endless), M: d.number(Endless), Text: d.text()}
	var err error
	switch n.Kind {
	case Enum:
		n.Values, err = listed(d.text())
	case Minimum, Maximum, MultipleOf:
		n.Number, err = decimal.Parse(d.text())
	case Matches:
		n.Pattern = d.table.Pattern(d.text())
	case Every, Names, MinProps, MaxProps, Mention:
		n.Region = d.region()
	}
	d.want(err == nil)
	return n
}

func listed(array string) ([]*value.Value, error) {
	doc, err := jsondoc.Parse("", []byte(array))
	if err != nil {
		return nil, err
	}
	list, err := value.Of(doc.Root)
	if err != nil {
		return nil, err
	}
	return list.Items, nil
}

func (d *decoder) region() *Region {
	number := d.number(len(d.regions))
	if number == len(d.regions) {
		d.number(0) // the kind of key
		complement, names := d.number(1) == 1, make([]string, d.count())
		for i := range names {
			names[i] = d.text()
		}
		d.regions = append(d.regions, d.table.RegionWithin(complement, names, d.patterns(), d.patterns()))
	}
	return d.regions[number]
}

func (d *decoder) patterns() (list []*Pattern) {
	for range d.count() {
		list = append(list, d.table.Pattern(d.text()))
	}
	return list
}
