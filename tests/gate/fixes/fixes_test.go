// Package fixes follows the advice of each lint and compat rule, from the rule's own example
// and a default evctl init to a check that passes.
package fixes

import (
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestLint(t *testing.T) {
	evctl, cache := evctltest.Path(t), t.TempDir()
	for _, e := range entries(t, "lint") {
		t.Run(e.name, func(t *testing.T) {
			t.Parallel()
			fixCode(newRepo(t, evctl, cache), e)
		})
	}
}

// program makes an example a service that init enrolls, so that the standard's rules judge the fix too.
const program = `package main

//evctl:publish
func send(topic string) {}

func main() { send("started") }
`

func fixCode(r repo, e *entry) {
	for name, text := range e.example {
		name = strings.TrimPrefix(name, "base/")
		r.write(strings.TrimPrefix(name, "pr/"), text)
	}
	if e.example["main.go"] == "" {
		r.write("cmd/shop/main.go", program)
	}
	r.apply(e.setup, "")
	r.adopt(e.merged)
	r.run("git", "cat-file", "-e", "HEAD:contract.yaml")
	isOther := func(f finding) bool { return f.Rule != e.rule }
	before := slices.DeleteFunc(r.check("--all", "--only", "lint").Findings, isOther)
	isLaterStep := e.stays && e.merged != nil
	if len(before) == 0 && !isLaterStep {
		r.Fatalf("the example has no finding of %s", e.rule)
	}

	r.apply(e.fix, "")
	if e.debt != nil {
		r.run("git", "add", "-A")
		e.want(r, "the hook", r.check("--staged"))
	}
	r.commit()
	e.want(r, "the pull request", r.check())
	if e.errors != nil || e.known != nil {
		return
	}

	r.run("git", "switch", "-qC", "main")
	if e.debt != nil {
		e.want(r, "main", r.check())
	}
	after := r.check("--all")
	e.want(r, "all of main", after)
	if !e.stays && !slices.ContainsFunc(before, after.lacks) {
		r.Errorf("the fix removes no finding of %s", e.rule)
	}
}

func (e *entry) want(r repo, where string, got report) {
	if wantExit := min(len(e.errors), 1); got.exit != wantExit {
		r.Fatalf("%s: want exit %d, got %s", where, wantExit, got)
	}
	has := func(what string, rules []string, fits func(finding) bool) {
		for _, rule := range rules {
			if got.count(rule, fits) == 0 {
				r.Fatalf("%s: want %s as %s, got %s", where, rule, what, got)
			}
		}
	}
	has("debt", e.debt, func(f finding) bool { return f.Severity == "warning" && f.Due != "" })
	has("known", e.known, func(f finding) bool { return f.Baseline != nil })
	has("an error", e.errors, func(f finding) bool { return f.Severity == "error" && f.Baseline == nil })
}

// The entries whose examples have the same options are subjects of one repository.
func TestCompat(t *testing.T) {
	evctl, cache := evctltest.Path(t), t.TempDir()
	groups := map[string][]*entry{}
	for _, e := range entries(t, "compat") {
		name := strings.TrimSpace("options " + e.example["options"])
		if e.alone {
			name = e.name
		}
		groups[name] = append(groups[name], e)
	}
	for name, group := range groups {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fixSchemas(newRepo(t, evctl, cache), group)
		})
	}
}

func fixSchemas(r repo, group []*entry) {
	merged := settings(group[0].example["options"])
	for _, e := range group {
		file, text := e.version("1", "1")
		if text == "false\n" { // init takes such a file for no schema, so it arrives afterwards
			merged = append(merged, edit{file: file, new: []string{"false"}})
		} else {
			r.write(file, text)
		}
		r.apply(e.setup, "")
	}
	r.adopt(merged)
	for _, e := range group {
		r.write(e.version("new", "2"))
	}
	before := r.check()
	if first := group[0].merged; first != nil {
		r.apply(first, "")
		r.run("git", "commit", "-qanm", "setting") // the new versions are not tracked yet
		r.run("git", "branch", "-f", "main")
	}
	for _, e := range group {
		file, _ := e.version("new", "2")
		r.apply(e.fix, file)
	}
	r.commit()
	after := r.check()
	if after.exit != 0 {
		r.Errorf("the fixes do not pass: %s", after)
	}
	for _, e := range group {
		isOwn := func(f finding) bool { return f.Subject == e.subject() }
		if isFound := before.count(e.rule, isOwn) > 0; isFound == e.repair {
			r.Errorf("%s: the example has a finding of the rule: %t, want %t: %s", e.name, isFound, !e.repair, before)
		}
		if !e.stays && after.count(e.rule, isOwn) > 0 {
			r.Errorf("%s: the fix leaves a finding of the rule", e.name)
		}
	}
}

func (e *entry) subject() string {
	return "shop." + strings.NewReplacer("-", "_", ",", ".").Replace(e.name)
}

// version returns a schema of the example as a numbered version of the entry's subject.
func (e *entry) version(stem, number string) (file, text string) {
	for name, text := range e.example {
		if name == stem+path.Ext(name) {
			return path.Join("schemas/events", e.subject(), number+path.Ext(name)), text
		}
	}
	return "", ""
}

// settings returns the edits of the configuration without which an example has no finding.
func settings(options string) (edits []edit) {
	for option := range strings.Lines(options) {
		old, with := "policy: lenient", strings.TrimSpace(option)
		with = strings.Replace(with, "level", "protobuf", 1)
		if mode, ok := strings.CutPrefix(with, "mode"); ok {
			old, with = "compatibility: FULL_ALL", "compatibility"+mode
		}
		edits = append(edits, edit{file: "evctl.yaml", old: []string{old}, new: []string{with}})
	}
	return edits
}
