package protobuf

import (
	"bytes"
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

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
// A member that one version lacks counts if its rules may reject a message without it.
func (c *comparer) changedValidation(p *place, was, is map[string]string) (findings []evctl.Finding) {
	if len(was)+len(is) == 0 {
		return nil
	}
	shown := func(rules string) string { return cmp.Or(textfmt.Clip(rules, maxRuleText), "none") }
	report := func(o, n, member protoreflect.Descriptor, value, remedy, format string, args ...any) {
		f := rules.IgnoredChange.At(c.new.Position(n), format, args...)
		newvalue.Set(&f, value)
		f.Path, f.Key, f.Remedy = path(member), "validation", remedy
		f.Old = &evctl.OldPosition{Position: c.old.Position(o), Path: path(o)}
		findings = append(findings, f)
	}
	compare := func(o, n protoreflect.Descriptor) {
		before, after := rulesOf(was, o), rulesOf(is, n)
		switch {
		case o == nil && mayRejectUnset(n, after):
			report(p.old, n, n, shown(after), "let the rules accept an unset value, unless no reader enforces them",
				"%s was added with the validation rules %s, which earlier events may break: they lack it", n.FullName(), shown(after))
		case n == nil && mayRejectUnset(o, before):
			report(o, p.new, o, shown(after), "keep it, unless no reader enforces the rules",
				"%s was removed, so new events may break its validation rules %s in earlier readers", o.FullName(), shown(before))
		case o != nil && n != nil && before != after:
			report(o, n, n, shown(after), "keep the rules as published, unless no reader enforces them",
				"the validation rules of %s changed from %s to %s, which is not compared", n.FullName(), shown(before), shown(after))
		}
	}
	compare(p.old, p.new)
	for _, o := range byNumber(p.old.Fields()) {
		compare(o, p.new.Fields().ByNumber(o.Number()))
	}
	for _, n := range byNumber(p.new.Fields()) {
		if p.old.Fields().ByNumber(n.Number()) == nil {
			compare(nil, n)
		}
	}
	for i := range p.old.Oneofs().Len() {
		o := p.old.Oneofs().Get(i)
		compare(o, p.new.Oneofs().ByName(o.Name()))
	}
	for i := range p.new.Oneofs().Len() {
		if n := p.new.Oneofs().Get(i); p.old.Oneofs().ByName(n.Name()) == nil {
			compare(nil, n)
		}
	}
	return findings
}

func rulesOf(all map[string]string, d protoreflect.Descriptor) string {
	if d == nil {
		return ""
	}
	return all[string(d.FullName())]
}

var (
	requiredRule = regexp.MustCompile(`[.)]required\)? = true`)
	ignoredRule  = regexp.MustCompile(`\.ignore = IGNORE_(IF_\w+|EMPTY|DEFAULT)|\.(ignore_empty|skipped) = true`)
	// boundRule matches the rules that every zero value meets: those of elements, and limits of size.
	boundRule = regexp.MustCompile(`^[^ ]*\.(items\.|keys\.|values\.|max_\w+ |unique |defined_only |example )`)
)

// mayRejectUnset reports whether rules may fail for a field or oneof that is not set.
// A field without presence is then validated as its zero value.
func mayRejectUnset(d protoreflect.Descriptor, rules string) bool {
	field, isField := d.(protoreflect.FieldDescriptor)
	switch {
	case rules == "" || strings.Contains(rules, ".ignore = IGNORE_ALWAYS"):
		return false
	case requiredRule.MatchString(rules):
		return true
	case !isField || field.HasPresence() || ignoredRule.MatchString(rules):
		return false
	}
	mayRejectZero := func(rule string) bool { return !boundRule.MatchString(rule) }
	return slices.ContainsFunc(strings.Split(rules, ", "), mayRejectZero)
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
