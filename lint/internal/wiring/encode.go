package wiring

import "github.com/evctl/evctl/lint/internal/varint"

// Required, Shape and Sort are encoded as one number, in which bit 0 is Required,
// bits 1 to 3 are the Shape, and the higher bits are the Sort.
const (
	requiredBit = 1
	shapeShift  = 1
	shapeMask   = 0b111
	sortShift   = 4
)

// Encode returns the compact form of a tree, which a summary stores.
func (n Node) Encode() []byte {
	var w varint.Writer
	n.write(&w)
	return w.Data
}

func (n *Node) write(w *varint.Writer) {
	flags := int(n.Shape)<<shapeShift | int(n.Sort)<<sortShift
	if n.Required {
		flags |= requiredBit
	}
	w.Number(int(n.Op), flags)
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

// Decode is the inverse of [Node.Encode]. It returns nil for damaged data.
func Decode(data []byte) *Node {
	r := &varint.Reader{Data: data}
	n := &Node{}
	n.read(r)
	if r.Broken {
		return nil
	}
	return n
}

func (n *Node) read(r *varint.Reader) {
	n.Op = Op(r.Number(int(Stop))) // Stop is the last Op
	flags := r.Number(varint.Max)
	n.Required = flags&requiredBit != 0
	n.Shape = Shape(flags >> shapeShift & shapeMask)
	n.Sort = Sort(flags >> sortShift)
	n.Name = r.Text()
	if n.Op == Call {
		n.Pos.File = r.Text()
		n.Pos.Line = r.Number(varint.Max)
		n.Pos.Column = r.Number(varint.Max)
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
