package logic

import "github.com/evctl/evctl/compat/jsonschema/value"

// Encode writes literals of compiled schemas with all that they lead to, each
// node and region once, for [Table.Decode] of the same build. Ways of seeing
// values, which only a comparison makes, are not written.
func (t *Table) Encode(roots []Lit) []byte {
	e := encoder{nodes: map[int32]int{}, regions: map[*Region]int{}}
	e.lits(roots)
	for i := 0; i < len(e.queue); i++ {
		e.node(t.nodes[e.queue[i]])
	}
	return e.key
}

// An encoder numbers nodes and regions as it meets them. Nodes follow in the
// order of their numbers; a region stands where it is met first.
type encoder struct {
	key
	queue   []int32
	nodes   map[int32]int
	regions map[*Region]int
}

func (e *encoder) lits(list []Lit) {
	e.number(len(list))
	for _, l := range list {
		number, met := e.nodes[l.Node()]
		if !met {
			number = len(e.queue)
			e.nodes[l.Node()], e.queue = number, append(e.queue, l.Node())
		}
		e.number(number<<1 | int(l&1))
	}
}

func (e *encoder) node(n *Node) {
	e.key = e.kind(byte(n.Kind), n.Open)
	e.number(int(n.Of))
	e.number(n.N)
	e.number(n.M)
	e.text(n.Text)
	switch n.Kind {
	case Enum:
		e.text(value.Array(n.Values).Key())
	case Minimum, Maximum, MultipleOf:
		e.text(n.Number.String())
	case Matches:
		e.text(n.Pattern.Source)
	case Every, Names, MinProps, MaxProps, Mention:
		e.region(n.Region)
	}
	e.lits(n.Args)
}

func (e *encoder) region(r *Region) {
	if number, met := e.regions[r]; met {
		e.number(number)
		return
	}
	e.number(len(e.regions))
	e.regions[r] = len(e.regions)
	e.key = r.appendKey(e.key)
}
