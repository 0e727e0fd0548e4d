// Package delta describes how one element differs between two versions of a schema, through
// references and named types. What both versions say alike is left out, so an edit that both have
// does not change the description. Neither do positions, comments and file names.
//
// The identity of a break has a digest of the description, so the description is part of a file format.
package delta

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A node is a type, a field or a value.
type node struct {
	name       string // in the schema
	label      string // among the children of its parent; empty if parents may differ in that
	isMember   bool   // a field or an enum's value
	isOptional bool   // a member that a compatible edit can add
	text       string // what the node itself says
	children   map[string]*node
	parents    []*node
}

func (n *node) add(label string, child *node) {
	if child == nil {
		return
	}
	if n.children == nil {
		n.children = map[string]*node{}
	}
	n.children[label] = child
	child.parents = append(child.parents, n)
}

// member returns the node with a label: n itself, or a child. n may be nil.
func (n *node) member(label string) *node {
	if n == nil || label == "" || n.label == label {
		return n
	}
	return n.children[label]
}

// A Graph is one version of a schema.
type Graph struct {
	root   *node
	byName map[string]*node
	find   func(Place) *node // returns nil for a place that the schema lacks
}

// Read returns the graph of a schema.
func Read(ctx context.Context, compiler *protobuf.Compiler, s *evctl.Schema) (*Graph, error) {
	g := &Graph{byName: map[string]*node{}}
	switch s.Format {
	case evctl.Avro:
		return g, readAvro(g, s)
	case evctl.Protobuf:
		return g, readProtobuf(ctx, g, compiler, s)
	}
	return g, readJSON(g, s)
}

func (g *Graph) newNode(name, text string) *node {
	g.byName[name] = &node{name: name, text: text}
	return g.byName[name]
}

func (g *Graph) addMember(parent *node, label, text string) *node {
	member := g.newNode(parent.name+"/"+label, text)
	member.label, member.isMember = label, true
	parent.add(label, member)
	return member
}

// namesake returns the node with the name of another graph's node, which may be nil.
func (g *Graph) namesake(n *node) *node {
	if n == nil {
		return nil
	}
	return g.byName[n.name]
}

// A Place is a part of a schema, as a finding names it.
type Place struct {
	File, Path string
	Below      string // see evctl.Finding
	Member     string // limits a type to one of its fields, values or branches
	Keyword    string // limits a JSON Schema to one of its constraints
	Removed    bool   // the schema lacks the element
}

// A Pair is two versions of a schema.
type Pair struct {
	old, new *Graph
	retyped  []retyping
}

// A retyping is a field that holds another type than before.
type retyping struct {
	holder   string
	old, new *node
}

// Compare pairs two versions.
func Compare(old, new *Graph) *Pair {
	p := &Pair{old: old, new: new}
	walk(old.root, new.root, func(holder string, before, after *node) bool {
		if before == nil || after == nil {
			return false
		}
		if !before.isMember && before.name != after.name {
			p.retyped = append(p.retyped, retyping{holder, before, after})
		}
		return true
	})
	return p
}

// walk visits the nodes that two nodes lead to by the same labels. Either node of a pair may be nil.
// Below the first pair, it goes on only where visit returns true.
func walk(old, new *node, visit func(holder string, old, new *node) bool) {
	seen := map[[2]*node]bool{{}: true}
	visit("", old, new)
	for queue := [][2]*node{{old, new}}; len(queue) > 0; queue = queue[1:] {
		pair := queue[0]
		if seen[pair] {
			continue
		}
		seen[pair] = true
		children := map[string][2]*node{}
		for side, parent := range pair {
			for label, child := range cmp.Or(parent, &node{}).children {
				both := children[label]
				both[side] = child
				children[label] = both
			}
		}
		for label, both := range children {
			if visit(cmp.Or(pair[0], pair[1]).name+"/"+label, both[0], both[1]) {
				queue = append(queue, both)
			}
		}
	}
}

// An Element is one part of both versions.
type Element struct {
	pair     *Pair
	old, new *node  // nil where the version lacks the element
	label    string // of the member that is meant; empty for all
}

// Element returns the element at a place of each version.
func (p *Pair) Element(old, new Place) Element {
	e := Element{pair: p, old: p.old.find(old)}
	if !new.Removed {
		e.new = p.new.find(new)
	}
	hasMember := e.old.member(new.Member) != nil || e.new.member(new.Member) != nil
	switch {
	case new.Member != "" && hasMember:
		e.label = new.Member
	case e.old == nil || e.new == nil:
	case isConstraint(e.new, new.Keyword):
		e.label = keywordLabel(new.Keyword)
	case e.old.isMember && !e.new.isMember:
		e.label = e.old.label
	case e.new.isMember && !e.old.isMember:
		e.label = e.new.label
	}
	return e
}

// Describe lists the differences, sorted. An engine reports a break in a type only once, so the
// list also has the fields that lead to the element and hold another type than before.
// An optional member that only one version has is listed only if it counts.
func (e Element) Describe(counts func(member string) bool) []string {
	lines := differences(e.old.member(e.label), e.new.member(e.label), counts)
	leads := ancestors(e.old, e.new)
	for _, r := range e.pair.retyped {
		if leads[r.old] || leads[r.new] {
			lines = append(lines, fmt.Sprintf("%q holds %q", r.holder, r.new.name))
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
}

// HasNewValueIn reports whether a third version says of the element what the new version says.
func (e Element) HasNewValueIn(g *Graph) bool {
	there := cmp.Or(g.namesake(e.new), g.namesake(e.old))
	none := func(string) bool { return false }
	return len(differences(there.member(e.label), e.new.member(e.label), none)) == 0
}

func differences(old, new *node, counts func(member string) bool) (lines []string) {
	walk(old, new, func(holder string, old, new *node) bool {
		isOneSidedChild := holder != "" && (old == nil || new == nil)
		if isOneSidedChild && cmp.Or(old, new).isOptional && !counts(holder) {
			return false
		}
		switch {
		case old == nil && new == nil:
		case old == nil:
			lines = append(lines, fmt.Sprintf("%q gains %q", holder, new.text))
		case new == nil:
			lines = append(lines, fmt.Sprintf("%q loses %q", holder, old.text))
		case old.text != new.text:
			lines = append(lines, fmt.Sprintf("%q was %q and is %q", old.name, old.text, new.text))
		}
		return true
	})
	return lines
}

// ancestors returns the nodes, and all that lead to them.
func ancestors(queue ...*node) map[*node]bool {
	found := map[*node]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		if n := queue[0]; n != nil && !found[n] {
			found[n] = true
			queue = append(queue, n.parents...)
		}
	}
	return found
}
