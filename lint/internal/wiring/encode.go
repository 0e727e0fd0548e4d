package wiring

import "github.com/evctl/evctl/lint/internal/varint"

// Encode returns the compact form that a summary holds.
func (n Node) Encode() []byte {
	var w varint.Writer
	n.write(&w)
	return w.Data
}

func (n *Node) write(w *varint.Writer) {
	kinds := int(n.Shape)<<1 | int(n.Sort)<<4
	if n.Required {
		kinds |= 1
	}
	w.Number(int(n.Op), kinds)
	w.Text(n.Name)
	if n.Op == Call {
		w.Text(n.Pos.File)
		w.Number(n.Pos.Line, n.Pos.Column)
	}
	w.Number(len(n.Names))
	for _, name := range n.Names {
		w.Text(name)
	}
	w.Number(len(n.Kids))
	for i := range n.Kids {
		n.Kids[i].write(w)
	}
}

// Decode returns the node that Encode wrote, or nil.
func Decode(data []byte) *Node {
	r, n := varint.Reader{Data: data}, &Node{}
	if n.read(&r); r.Broken {
		return nil
	}
	return n
}

func (n *Node) read(r *varint.Reader) {
	n.Op = Op(r.Number(int(Stop)))
	kinds := r.Number(varint.Max)
	n.Required, n.Shape, n.Sort = kinds&1 != 0, Shape(kinds>>1&7), Sort(kinds>>4)
	n.Name = r.Text()
	if n.Op == Call {
		n.Pos.File, n.Pos.Line, n.Pos.Column = r.Text(), r.Number(varint.Max), r.Number(varint.Max)
	}
	for range r.Length() {
		n.Names = append(n.Names, r.Text())
	}
	if kids := r.Length(); kids > 0 {
		n.Kids = make([]Node, kids)
	}
	for i := 0; i < len(n.Kids) && !r.Broken; i++ {
		n.Kids[i].read(r)
	}
}
