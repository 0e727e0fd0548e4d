package report

import (
	"cmp"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/text/alike"
)

// byEnum makes one problem of the values that one enum gains, and one of those that it loses.
// Each value keeps its finding, so an accepted break covers no value that is added later.
func byEnum(all []problem) (problems []problem) {
	type edit struct {
		change
		subject string
	}
	first := map[edit]int{}
	for _, p := range all {
		if !isEnumValue(p.Finding) {
			problems = append(problems, p)
			continue
		}
		key := edit{changeOf(p.Finding), p.Subject}
		key.key = ""
		key.at = evctl.Position{File: p.Position.File}
		key.path = enumPath(p.Finding)
		if at, known := first[key]; known {
			problems[at].repeats = append(problems[at].repeats, p.findings()...)
			continue
		}
		first[key] = len(problems)
		problems = append(problems, p)
	}
	return problems
}

func isEnumValue(f evctl.Finding) bool {
	return f.Rule == "compat/enum-value-added" || f.Rule == "compat/enum-value-removed"
}

// enumPath returns the path of a value's enum. A finding without a key has the path of the value itself.
func enumPath(f evctl.Finding) string {
	if f.Key == "" {
		return path.Dir(f.Path)
	}
	return f.Path
}

// enumValues returns the values of a problem that byEnum made, sorted, or else nil.
func (p problem) enumValues() (values []string) {
	if !isEnumValue(p.Finding) {
		return nil
	}
	for _, f := range append([]evctl.Finding{p.Finding}, p.repeats...) {
		values = append(values, cmp.Or(f.Key, path.Base(f.Path)))
	}
	slices.Sort(values)
	values = slices.Compact(values)
	if len(values) < 2 {
		return nil
	}
	return values
}

// members lists what a problem groups: enum values, importing subjects, operations and further breaks.
func (p problem) members(verbose bool) []line {
	lines := []line{
		{label: "values", text: alike.Names(p.enumValues(), func(value string) string { return value }, verbose)},
		{label: "used by", text: p.importers(verbose)},
		{label: "affects", text: p.operations(verbose)},
		{label: "causes", text: p.furtherBreaks(verbose)},
	}
	return slices.DeleteFunc(lines, func(l line) bool { return l.text == "" })
}
