package wiring

import "encoding/binary"

// Encode returns a node as a summary holds it. Every function has one, so the form is compact:
// numbers are varints, and a repeated text is its number.
func (n Node) Encode() []byte {
	e := encoder{texts: map[string]int{"": 1}}
	e.node(&n)
	return e.data
}

type encoder struct {
	data  []byte
	texts map[string]int // numbered from 1; 0 precedes a new text
}

func (e *encoder) number(n int) { e.data = binary.AppendUvarint(e.data, uint64(n)) }

func (e *encoder) text(s string) {
	if e.number(e.texts[s]); e.texts[s] == 0 {
		e.texts[s] = len(e.texts) + 1
		e.number(len(s))
		e.data = append(e.data, s...)
	}
}

func (e *encoder) node(n *Node) {
	kinds := int(n.Shape)<<1 | int(n.Sort)<<4
	if n.Required {
		kinds |= 1
	}
	e.number(int(n.Op))
	e.number(kinds)
	e.text(n.Name)
	if n.Op == Call {
		e.text(n.Pos.File)
		e.number(n.Pos.Line)
		e.number(n.Pos.Column)
	}
	e.number(len(n.Names))
	for _, name := range n.Names {
		e.text(name)
	}
	e.number(len(n.Kids))
	for i := range n.Kids {
		e.node(&n.Kids[i])
	}
}

// Decode returns the node that Encode wrote, or nil.
func Decode(data []byte) *Node {
	d, n := decoder{data: data, texts: []string{""}}, &Node{}
	if d.node(n); d.broken {
		return nil
	}
	return n
}

type decoder struct {
	data   []byte
	texts  []string
	broken bool
}

// number reads a number up to a limit.
func (d *decoder) number(limit int) int {
	n, size := binary.Uvarint(d.data)
	if size <= 0 || n > uint64(max(limit, 0)) {
		d.data, d.broken = nil, true
		return 0
	}
	d.data = d.data[size:]
	return int(n)
}

func (d *decoder) text() string {
	if i := d.number(len(d.texts)); i > 0 {
		return d.texts[i-1]
	}
	size := d.number(len(d.data) - 1)
	size = min(size, len(d.data))
	d.texts, d.data = append(d.texts, string(d.data[:size])), d.data[size:]
	return d.texts[len(d.texts)-1]
}

func (d *decoder) node(n *Node) {
	const large = 1<<31 - 1
	n.Op = Op(d.number(int(Stop)))
	kinds := d.number(large)
	n.Required, n.Shape, n.Sort = kinds&1 != 0, Shape(kinds>>1&7), Sort(kinds>>4)
	n.Name = d.text()
	if n.Op == Call {
		n.Pos.File, n.Pos.Line, n.Pos.Column = d.text(), d.number(large), d.number(large)
	}
	for range d.number(len(d.data)) {
		n.Names = append(n.Names, d.text())
	}
	if kids := d.number(len(d.data)); kids > 0 {
		n.Kids = make([]Node, kids)
	}
	for i := 0; i < len(n.Kids) && !d.broken; i++ {
		d.node(&n.Kids[i])
	}
}
