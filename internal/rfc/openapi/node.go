package openapi

import (
	"strconv"

	"go.yaml.in/yaml/v4"

	"github.com/evctl/evctl/internal/syntax/yamltree"
)

func find(node *yaml.Node, name string) (key, value *yaml.Node) {
	yamltree.Entries(node, func(k, v *yaml.Node) {
		if k.Value == name {
			key, value = k, v
		}
	})
	return key, value
}

func member(node *yaml.Node, names ...string) *yaml.Node {
	for _, name := range names {
		_, node = find(node, name)
	}
	return node
}

func items(node *yaml.Node) []*yaml.Node {
	node = yamltree.Resolve(node)
	if node == nil || node.Kind != yaml.SequenceNode {
		return nil
	}
	out := make([]*yaml.Node, len(node.Content))
	for i, item := range node.Content {
		out[i] = yamltree.Resolve(item)
	}
	return out
}

func text(node *yaml.Node) string {
	if node = yamltree.Resolve(node); node == nil || node.Kind != yaml.ScalarNode || node.Tag == "!!null" {
		return ""
	}
	return node.Value
}

// number returns an integer that is not negative, or nil.
func number(node *yaml.Node) *int {
	n, err := strconv.Atoi(text(node))
	if err != nil || n < 0 {
		return nil
	}
	return &n
}

// indexed returns a mapping's members by name. Many references lead through one
// mapping, which is long where they are many.
func (r *reader) indexed(node *yaml.Node) map[string]*yaml.Node {
	index, ok := r.index[node]
	if !ok {
		index = map[string]*yaml.Node{}
		yamltree.Entries(node, func(key, value *yaml.Node) { index[key.Value] = value })
		r.index[node] = index
	}
	return index
}
