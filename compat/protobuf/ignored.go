package protobuf

import (
	"bytes"
	"cmp"
	"maps"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/protobuf"
	textfmt "github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// maxRuleText bounds the validation rules that a message quotes, in bytes.
const maxRuleText = 200

// changedValidation compares the validation rules of two messages, and of their fields and oneofs.
func (c *comparer) changedValidation(p *place, was, is map[string]string) (findings []evctl.Finding) {
	if len(was)+len(is) == 0 {
		return nil
	}
	compare := func(o, n protoreflect.Descriptor) {
		before, after := was[string(o.FullName())], is[string(n.FullName())]
		if before == after {
			return
		}
		shown := func(rules string) string { return cmp.Or(textfmt.Clip(rules, maxRuleText), "none") }
		f := rules.IgnoredChange.At(c.new.Position(n), "the validation rules of %s changed from %s to %s, which is not compared", n.FullName(), shown(before), shown(after))
		newvalue.Set(&f, shown(after))
		f.Path, f.Key, f.Remedy = path(n), "validation", "keep the rules as published, unless no reader enforces them"
		f.Old = &evctl.OldPosition{Position: c.old.Position(o), Path: path(o)}
		findings = append(findings, f)
	}
	compare(p.old, p.new)
	for _, o := range byNumber(p.old.Fields()) {
		if n := p.new.Fields().ByNumber(o.Number()); n != nil {
			compare(o, n)
		}
	}
	for i := range p.old.Oneofs().Len() {
		if o := p.old.Oneofs().Get(i); p.new.Oneofs().ByName(o.Name()) != nil {
			compare(o, p.new.Oneofs().ByName(o.Name()))
		}
	}
	return findings
}

// changedRules returns the validation rules in those files of a schema that the other version lacks.
func changedRules(s, other *evctl.Schema) map[string]string {
	found := map[string]string{}
	add := func(file, counterpart *evctl.Schema) {
		if (counterpart == nil || !bytes.Equal(file.Text, counterpart.Text)) && protobuf.MayHaveRules(file.Text) {
			maps.Copy(found, protobuf.Read(file.Text).Rules)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.Refs)) {
		add(s.Refs[name], other.Refs[name])
	}
	add(s, other)
	return found
}
