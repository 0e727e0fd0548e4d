package jsonschema

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/readable"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// A sharing is a name that branches of a union share, and the branch where
// only one side declares it.
type sharing struct {
	name   string
	branch int
	added  bool   // the new schema declares it there, the old one does not
	tag    string // a property whose constant would tell the branches apart if it were required
}

// shared finds the name behind the break of a union under the lenient policy:
// the event would be read without it, some branch declares it on either side,
// and some branch does on one side only.
func (c *cause) shared() *sharing {
	if c.sem.Policy == evctl.Strict || c.other == nil || c.Part.Keyword != "oneOf" && c.Part.Keyword != "anyOf" {
		return nil
	}
	at := c.inQuestion(c.Reason)
	members := readable.At(c.Reason.Witness, at).Members
	for _, m := range members {
		name := m.Name
		reader, writer := declaring(c.Part, name), declaring(c.other, name)
		branch, declared := differ(reader, writer)
		if branch < 0 || c.table.Eval(c.Claim, readable.Without(c.Reason.Witness, at, name)) != logic.Yes {
			continue
		}
		s, union := &sharing{name: name, branch: branch, added: declared == (c.direction == evctl.Backward)}, c.other
		if c.direction == evctl.Backward {
			union = c.Part
		}
		tags := optionalTags(union, branch)
		for _, m := range members { // the event that breaks has no tag
			tags = slices.DeleteFunc(tags, func(tag string) bool { return tag == m.Name })
		}
		if len(tags) > 0 {
			s.tag = tags[0]
		}
		return s
	}
	return nil
}

// differ returns the first branch where just one side declares a name that both
// sides declare somewhere, and whether that is the reader; -1 if there is none.
func differ(reader, writer []bool) (branch int, declared bool) {
	branch = -1
	some := [2]bool{}
	for i := range min(len(reader), len(writer)) {
		some[0], some[1] = some[0] || reader[i], some[1] || writer[i]
		if reader[i] != writer[i] && branch < 0 {
			branch, declared = i, reader[i]
		}
	}
	if !some[0] || !some[1] || len(reader) != len(writer) {
		return -1, false
	}
	return branch, declared
}

// declaring tells for each branch of a union whether it declares a property.
func declaring(union *compile.Part, name string) []bool {
	branches := union.Node().Items
	list := make([]bool, len(branches))
	for i, branch := range branches {
		list[i] = slices.ContainsFunc(conjuncts(union.Doc, branch, maxDeclared), func(n *jsondoc.Node) bool { return n.Get("properties").Member(name) != nil })
	}
	return list
}

// maxDeclared bounds the references and conjunctions that lead to a declaration.
const maxDeclared = 5

// conjuncts returns a subschema with those that its local $ref and its allOf add, each once.
func conjuncts(doc *jsondoc.Document, n *jsondoc.Node, depth int) []*jsondoc.Node {
	all, seen := []*jsondoc.Node{n}, map[*jsondoc.Node]bool{n: true}
	for start := 0; depth > 1; depth-- {
		level := all[start:]
		start = len(all)
		for _, n := range level {
			parts := n.ItemsOf("allOf")
			if pointer, local := strings.CutPrefix(n.TextOf("$ref"), "#/"); local {
				if target, ok := doc.Root.At("/" + pointer); ok {
					parts = append(slices.Clip(parts), target)
				}
			}
			for _, part := range parts {
				if !seen[part] {
					seen[part], all = true, append(all, part)
				}
			}
		}
	}
	return all
}

// optionalTags returns the properties that have one constant in a branch and another in a
// second branch, and that one of the two does not require.
func optionalTags(union *compile.Part, branch int) (tags []string) {
	branches := union.Node().Items
	own, required := constants(union.Doc, branches[branch])
	for _, other := range branches {
		values, alsoRequired := constants(union.Doc, other)
		for name, value := range values {
			if own[name] != "" && own[name] != value && !(required[name] && alsoRequired[name]) {
				tags = append(tags, name)
			}
		}
	}
	slices.Sort(tags)
	return slices.Compact(tags)
}

// constants returns the values that a branch lists for its properties, and the names that it requires.
func constants(doc *jsondoc.Document, branch *jsondoc.Node) (values map[string]string, required map[string]bool) {
	values, required = map[string]string{}, map[string]bool{}
	for _, n := range conjuncts(doc, branch, maxDeclared) {
		for _, name := range n.ItemsOf("required") {
			required[name.Text] = true
		}
		if properties := n.Get("properties"); properties != nil {
			for _, m := range properties.Members {
				if list := cmp.Or(m.Value.Get("const"), m.Value.Get("enum")); list != nil {
					values[m.Name] = string(list.Canonical())
				}
			}
		}
	}
	return values, required
}

func (s *sharing) message(keyword string) string {
	change := "removed from"
	if s.added {
		change = "added to"
	}
	return fmt.Sprintf("property %q was %s branch %d of %s, and another branch declares it", s.name, change, s.branch+1, keyword)
}

func (s *sharing) remedy() string {
	remedy := fmt.Sprintf("keep %q declared in branch %d", s.name, s.branch+1)
	if s.added {
		remedy = "declare the property outside the union, under a name that no branch declares"
	}
	switch {
	case s.tag != "":
		return fmt.Sprintf("require %q in every branch, so that its constant tells them apart; if all events have it already, accept the breaks of that change. Otherwise %s", s.tag, remedy)
	case s.added:
		return remedy + ": the branches share their property names, so this one already has a meaning in every branch"
	}
	return remedy
}

// sharing makes the finding one of a shared name, at its branch.
func (c *cause) sharing(f *evctl.Finding, s *sharing) {
	f.Rule, f.Severity = rules.UnionNameShared.ID, rules.UnionNameShared.Severity
	f.Message, f.Key, f.Remedy = s.message(c.Part.Keyword), s.name, s.remedy()
	if f.Values = nil; s.added {
		newvalue.Set(f, strconv.Quote(s.name))
	}
	was, is, oldDoc, newDoc := c.Part, c.other, c.r.Root.Doc, c.w.Root.Doc
	if c.direction == evctl.Backward {
		was, is, oldDoc, newDoc = is, was, newDoc, oldDoc
	}
	branch := "/" + strconv.Itoa(s.branch)
	if is.Doc == newDoc {
		f.Path, f.Below = is.Pointer()+branch, ""
		f.Position = newDoc.PositionOf(f.Path)
	}
	if was.Doc == oldDoc {
		f.Old.Path = was.Pointer() + branch
		f.Old.Position = oldDoc.PositionOf(f.Old.Path)
	}
	f.Position.File, f.Old.File = c.new.File, c.old.File
}
