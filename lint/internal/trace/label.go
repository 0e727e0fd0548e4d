package trace

import (
	"maps"
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
)

// This file finds nodes throughout the program by their labels, such as all stores to one field.

// Labelled returns the nodes of the program that have a label (see [lineage.Node.Label]). A label of one
// character also selects the nodes whose Role starts with that character. The frames of the returned
// nodes have no caller, and their [Frame.Above] is the argument above.
func (t *Tracer) Labelled(label string, above int) (out []Ref) {
	if t.labelled == nil {
		t.indexLabels()
	}
	for _, key := range t.labelled[label] {
		f := t.Frame(Frame{Declaration: t.Declaration(key), Above: above})
		for i := range f.Graph {
			n := &f.Graph[i]
			hasRole := n.Role != "" && n.Role[:1] == label
			if hasRole || n.Label() == label {
				out = append(out, Ref{f, i})
			}
		}
	}
	return out
}

func (t *Tracer) indexLabels() {
	t.labelled = map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(t.funcs)) {
		f := withKey(t.funcs[key], key)
		if f == nil {
			continue
		}
		for _, label := range lineage.Labels(f.Lineage) {
			t.labelled[label] = append(t.labelled[label], key)
		}
	}
}
