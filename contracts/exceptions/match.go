package exceptions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// A target selects findings of one rule by fingerprint, subject or path. An empty field matches any value.
type target struct{ rule, fingerprint, subject, path string }

// targets returns what the exception names. A closed one names nothing.
func (e *Exception) targets() []target {
	m := e.Match
	if !e.ClosedAt.IsZero() {
		return nil
	}
	paths := []string{m.Path}
	if len(m.Operations) > 0 {
		paths = slices.DeleteFunc(slices.Clone(m.Operations), func(op string) bool { return op == "" || m.Path != "" && op != m.Path })
	}
	var out []target
	for _, rule := range e.Rules {
		for identity := range strings.FieldsSeq(m.Identity) {
			out = append(out, target{rule: rule, fingerprint: identity})
		}
		if m.Fingerprint != "" {
			out = append(out, target{rule: rule, fingerprint: m.Fingerprint})
			continue
		}
		for _, path := range paths {
			out = append(out, target{rule: rule, subject: cmp.Or(m.Service, m.Subject), path: path})
		}
	}
	return out
}

// targetsOf returns the targets that name a finding.
func targetsOf(f *evctl.Finding) []target {
	targets := []target{{f.Rule, f.ID(), "", ""}, {f.Rule, "", f.Subject, f.Path}, {f.Rule, "", f.Subject, ""}, {f.Rule, "", "", f.Path}, {f.Rule, "", "", ""}}
	for _, id := range exceptionfile.OtherNames(*f) {
		targets = append(targets, target{rule: f.Rule, fingerprint: id})
	}
	if f.Site != "" {
		targets = append(targets, target{rule: f.Rule, fingerprint: f.Site})
	}
	for _, path := range f.FormerPaths {
		targets = append(targets, target{f.Rule, "", f.Subject, path}, target{f.Rule, "", "", path})
	}
	for _, subject := range f.FormerSubjects {
		for _, path := range append([]string{"", f.Path}, f.FormerPaths...) {
			targets = append(targets, target{f.Rule, "", subject, path})
		}
	}
	if f.FormerRule != "" {
		former := *f
		former.Rule, former.FormerRule = f.FormerRule, ""
		targets = append(targets, targetsOf(&former)...)
	}
	return targets
}

// A group holds the exceptions with one target and one scope. They cover the
// same findings, so a finding is compared with the group once.
type group struct {
	scope   exceptionfile.Scope
	members []int // into File.Exceptions
	best    int   // the member to show
	used    bool
}

// A matcher finds the exception for a finding without reading the others.
type matcher struct {
	file   *File
	states []evctl.ExceptionState // of each exception
	groups map[target][]*group
}

// mark sets the exception of each finding that one covers, and reports for each
// exception whether it covers any.
func (f *File) mark(findings []evctl.Finding, states []evctl.ExceptionState) []bool {
	used := make([]bool, len(f.Exceptions))
	if len(findings) == 0 {
		return used
	}
	m := newMatcher(f, states)
	for i := range findings {
		m.mark(&findings[i])
	}
	for _, groups := range m.groups {
		for _, g := range groups {
			for _, i := range g.members {
				used[i] = used[i] || g.used
			}
		}
	}
	return used
}

func newMatcher(f *File, states []evctl.ExceptionState) matcher {
	type key struct {
		target
		scope string
	}
	m := matcher{f, states, map[target][]*group{}}
	byKey := map[key]*group{}
	for i := range f.Exceptions {
		scope := f.Exceptions[i].Match.scope()
		for _, t := range f.Exceptions[i].targets() {
			k := key{t, fmt.Sprintf("%d%q%s %s", scope.Breaks, scope.Values, scope.Digest, scope.Identity)}
			g := byKey[k]
			if g == nil {
				g = &group{scope: scope, best: i}
				byKey[k], m.groups[t] = g, append(m.groups[t], g)
			}
			g.members, g.best = append(g.members, i), m.better(g.best, i)
		}
	}
	return m
}

// better chooses between two exceptions: the one that waives for longer, or else the earlier.
// An a of -1 stands for none.
func (m matcher) better(a, b int) int {
	switch {
	case a < 0, m.waivesUntil(b) > m.waivesUntil(a):
		return b
	case m.waivesUntil(a) > m.waivesUntil(b):
		return a
	}
	return min(a, b)
}

// waivesUntil returns the last day of an exception as YYYY-MM-DD, or "" if it waives nothing.
func (m matcher) waivesUntil(i int) string {
	if !m.states[i].Waives {
		return ""
	}
	return m.states[i].Expires
}

// mark sets a finding's exception. If none covers the finding, it says why an
// exception with its target, or the one that the code names, does not.
func (m matcher) mark(f *evctl.Finding) {
	best, miss, why := -1, m.file.Find(f.Exempt), "its rules and match do not name it, and //evctl:ignore cannot widen them"
	if miss != nil && !miss.ClosedAt.IsZero() {
		why = "it is closed"
	}
	for _, t := range targetsOf(f) {
		for _, g := range m.groups[t] {
			if excess := g.scope.Excess(*f); excess != "" {
				miss, why = &m.file.Exceptions[g.best], excess
				continue
			}
			best, g.used = m.better(best, g.best), true
		}
	}
	switch {
	case best >= 0 && (f.Exception == nil || m.states[best].Waives && !f.Exception.Waives):
		f.Exception = &m.states[best]
	case f.Exception == nil && miss != nil:
		note := evctl.Related{Position: miss.at("match"), Message: fmt.Sprintf("%s does not apply to this finding: %s", miss.ID, why)}
		f.Related = append(slices.Clip(f.Related), note)
	}
}
