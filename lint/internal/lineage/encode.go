package lineage

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/varint"
)

// Label returns the text by which other declarations search for a node: the function of a Func,
// the variable of a Store, or the struct and the field of a Part. Other nodes have the empty label.
func (n *Node) Label() string {
	switch {
	case n.Op == Func:
		return n.Text
	case n.Op == Store:
		return n.Key
	case n.Op == Part && n.Key != "":
		return n.Key + "." + n.Text
	}
	return ""
}

// labels returns the sorted search terms of a graph. Package trace reads these terms to find the graphs that
// it must decode. The terms are the label of each node, and the kind of each role (the role's first byte).
// A role says what a call or a field does with an event, such as "decodes JSON".
func (g Graph) labels() []string {
	var labels []string
	for i := range g {
		if label := g[i].Label(); label != "" {
			labels = append(labels, label)
		}
		if role := g[i].Role; role != "" {
			labels = append(labels, role[:1])
		}
	}
	slices.Sort(labels)
	return slices.Compact(labels)
}

// Encode returns the compact form that a summary stores: first the labels, then the nodes.
func (g Graph) Encode() []byte {
	const typicalNodeSize = 20
	w := &varint.Writer{Data: make([]byte, 0, typicalNodeSize*len(g))}
	labels := g.labels()
	w.Number(len(labels))
	for _, label := range labels {
		w.Text(label)
	}
	w.Number(len(g))
	for i := range g {
		g[i].write(w)
	}
	return w.Data
}

func (n *Node) write(w *varint.Writer) {
	w.Number(int(n.Op), int(n.Quantity), n.Index, n.At.Line, n.At.Column, n.Start.Line, n.Start.Column, n.Depth, n.Guard)
	for _, nodes := range [][]int{n.In, n.With} {
		w.Number(len(nodes))
		w.Number(nodes...)
	}
	for _, text := range []string{n.Text, n.Key, n.Role, n.Holds} {
		w.Text(text)
	}
}

// Labels returns the labels in an encoded graph, and the first byte of each role, without decoding the nodes.
func Labels(data []byte) []string { return readLabels(&varint.Reader{Data: data}) }

func readLabels(r *varint.Reader) (labels []string) {
	for range r.Length() {
		labels = append(labels, r.Text())
	}
	return labels
}

// Decode is the inverse of [Graph.Encode]. It returns nil for truncated data.
func Decode(data []byte) Graph {
	r := &varint.Reader{Data: data}
	readLabels(r)
	g := make(Graph, r.Length())
	for i := range g {
		g[i].read(r)
	}
	if r.Broken {
		return nil
	}
	return g
}

func (n *Node) read(r *varint.Reader) {
	n.Op = Op(r.Number(varint.Max))
	n.Quantity = Quantity(r.Number(varint.Max))
	for _, number := range []*int{&n.Index, &n.At.Line, &n.At.Column, &n.Start.Line, &n.Start.Column, &n.Depth, &n.Guard} {
		*number = r.Number(varint.Max)
	}
	n.In = readNodes(r)
	n.With = readNodes(r)
	for _, text := range []*string{&n.Text, &n.Key, &n.Role, &n.Holds} {
		*text = r.Text()
	}
}

func readNodes(r *varint.Reader) []int {
	nodes := make([]int, r.Length())
	for i := range nodes {
		nodes[i] = r.Number(varint.Max)
	}
	return nodes
}
