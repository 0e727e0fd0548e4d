package catalog

import (
	"bytes"
	"cmp"
	"maps"
	"slices"
)

// versionProperty is the metadata property that repeats the number of the version.
const versionProperty = "confluent:version"

func (m *Metadata) property(key string) (string, bool) {
	if m == nil {
		return "", false
	}
	value, ok := m.Properties[key]
	return value, ok
}

// mergeMetadata lays each part over those before it. The result is sorted, and nil if empty.
func mergeMetadata(parts ...*Metadata) *Metadata {
	if cmp.Or(parts...) == nil {
		return nil
	}
	m := &Metadata{Tags: map[string][]string{}, Properties: map[string]string{}}
	for _, part := range parts {
		if part == nil {
			continue
		}
		for path, tags := range part.Tags {
			m.Tags[path] = sortedSet(tags)
		}
		maps.Copy(m.Properties, part.Properties)
		m.Sensitive = sortedSet(append(m.Sensitive, part.Sensitive...))
	}
	if len(m.Tags)+len(m.Properties)+len(m.Sensitive) == 0 {
		return nil
	}
	return m
}

func sortedSet(list []string) []string {
	return append([]string{}, slices.Compact(slices.Sorted(slices.Values(list)))...)
}

// withoutVersion returns the metadata without versionProperty.
func (m *Metadata) withoutVersion() *Metadata {
	if _, ok := m.property(versionProperty); !ok {
		return m
	}
	m = mergeMetadata(m)
	delete(m.Properties, versionProperty)
	return mergeMetadata(m)
}

// mergeRuleSets joins rule sets; a rule replaces an earlier one of its name. The result is nil if empty.
func mergeRuleSets(parts ...*RuleSet) *RuleSet {
	merge := func(rules, later []Rule) []Rule {
		names := map[string]bool{}
		for _, rule := range later {
			names[rule.Name] = true
		}
		return append(slices.DeleteFunc(rules, func(r Rule) bool { return names[r.Name] }), later...)
	}
	var r RuleSet
	for _, part := range parts {
		if part != nil {
			r.MigrationRules = merge(r.MigrationRules, part.MigrationRules)
			r.DomainRules = merge(r.DomainRules, part.DomainRules)
			r.EncodingRules = merge(r.EncodingRules, part.EncodingRules)
			r.EnableAt = cmp.Or(part.EnableAt, r.EnableAt)
		}
	}
	if len(r.MigrationRules)+len(r.DomainRules)+len(r.EncodingRules) == 0 {
		return nil
	}
	return &r
}

// check validates the names, kinds and modes of the rules. Expressions are the clients' concern.
func (r *RuleSet) check() error {
	if r == nil {
		return nil
	}
	for i, rules := range [][]Rule{r.MigrationRules, r.DomainRules, r.EncodingRules} {
		modes := []string{"WRITE", "READ", "WRITEREAD"}
		if i == 0 {
			modes = []string{"UPGRADE", "DOWNGRADE", "UPDOWN"}
		}
		names := map[string]bool{}
		for _, rule := range rules {
			switch {
			case rule.Name == "":
				return Errorf(CodeInvalidRuleSet, "Missing rule name")
			case names[rule.Name]:
				return Errorf(CodeInvalidRuleSet, "Found rule with duplicate name '%s'", rule.Name)
			case rule.Kind != "" && rule.Kind != "TRANSFORM" && rule.Kind != "CONDITION":
				return Errorf(CodeInvalidRuleSet, "Rule '%s' has an invalid kind: use TRANSFORM or CONDITION", rule.Name)
			case rule.Mode != "" && !slices.Contains(modes, rule.Mode):
				return Errorf(CodeInvalidRuleSet, "Rule '%s' has an invalid mode: use one of %v", rule.Name, modes)
			}
			names[rule.Name] = true
		}
	}
	return nil
}

// hasNUL reports whether a string within a value contains a NUL byte.
func hasNUL(value any) bool {
	return bytes.Contains(bytes.ReplaceAll(marshal(value), []byte(`\\`), nil), []byte(`\u0000`))
}

func sameJSON[T any](a, b *T) bool { return a == b || bytes.Equal(marshal(a), marshal(b)) }
