package lineage

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/varint"
)

// Label returns the text by which other declarations look for a node, or "": the function of a
// Func, the variable of a Store, or the struct and the field of a Part.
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

// Encode returns the compact form that a summary holds. It starts with the labels.
func (g Graph) Encode() []byte {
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
	labels = slices.Compact(labels)
	w := varint.Writer{Data: make([]byte, 0, 20*len(g))}
	w.Number(len(labels))
	for _, label := range labels {
		w.Text(label)
	}
	w.Number(len(g))
	for i := range g {
		n := &g[i]
		w.Number(int(n.Op), n.Index, n.At.Line, n.At.Column, n.Start.Line, n.Start.Column, n.Depth, n.Guard)
		for _, list := range [][]int{n.In, n.With} {
			w.Number(len(list))
			w.Number(list...)
		}
		for _, text := range []string{n.Text, n.Key, n.Role, n.Holds} {
			w.Text(text)
		}
	}
	return w.Data
}

// Labels returns the labels in an encoded graph, and the first byte of each role, without decoding the rest.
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
	number := func() int { return r.Number(varint.Max) }
	list := func() []int {
		nodes := make([]int, r.Length())
		for i := range nodes {
			nodes[i] = number()
		}
		return nodes
	}
	g := make(Graph, r.Length())
	for i := range g {
		g[i] = Node{Op: Op(number()), Index: number(), At: Place{number(), number()}, Start: Place{number(), number()},
			Depth: number(), Guard: number(), In: list(), With: list(), Text: r.Text(), Key: r.Text(), Role: r.Text(), Holds: r.Text()}
	}
	if r.Broken {
		return nil
	}
	return g
}
