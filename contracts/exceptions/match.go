package exceptions

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/match"
)

// targets returns what the exception names.
func (e *Exception) targets() []match.Target {
	m := e.Match
	paths := []string{m.Path}
	if len(m.Operations) > 0 {
		paths = slices.DeleteFunc(slices.Clone(m.Operations), func(op string) bool { return op == "" || m.Path != "" && op != m.Path })
	}
	var out []match.Target
	for _, rule := range e.Rules {
		for identity := range strings.FieldsSeq(m.Identity) {
			out = append(out, match.Target{Rule: rule, Name: identity})
		}
		if m.Fingerprint != "" {
			out = append(out, match.Target{Rule: rule, Name: m.Fingerprint})
			continue
		}
		for _, path := range paths {
			out = append(out, match.Target{Rule: rule, Subject: cmp.Or(m.Service, m.Subject), Path: path})
			if m.Service != "" {
				out = append(out, match.Target{Rule: rule, Service: m.Service, Path: path})
			}
		}
	}
	return out
}

// A group holds the exceptions with one target and one scope. They cover the
// same findings, so a finding is compared with the group once.
type group struct {
	scope   match.Scope
	members []int // into File.Exceptions
	best    int   // the member to show
	used    bool
}

// A matcher finds the exception for a finding without reading the others.
type matcher struct {
	file   *File
	states []evctl.ExceptionState // of each exception
	groups map[match.Target][]*group
}

// mark sets the exception of each finding that one covers, and reports for each
// exception whether it covers any.
func (f *File) mark(findings []evctl.Finding, states []evctl.ExceptionState, run Run) []bool {
	used := make([]bool, len(f.Exceptions))
	if len(findings) == 0 {
		return used
	}
	m := newMatcher(f, states)
	namesService := slices.ContainsFunc(f.Exceptions, func(e Exception) bool { return e.Match.Service != "" })
	for i := range findings {
		service := ""
		if namesService && run.ServiceOf != nil && strings.HasPrefix(findings[i].Rule, "lint/") {
			service = run.ServiceOf(findings[i].Position.File)
		}
		m.mark(&findings[i], service)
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
		match.Target
		scope string
	}
	m := matcher{f, states, map[match.Target][]*group{}}
	byKey := map[key]*group{}
	for i := range f.Exceptions {
		if states[i].State == Closed {
			continue
		}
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
func (m matcher) mark(f *evctl.Finding, service string) {
	best, miss, why := -1, m.file.Find(f.Exempt), "its rules and match do not name it, and evctl:ignore cannot widen them"
	if miss != nil && !miss.ClosedAt.IsZero() {
		why = "it is closed"
	}
	for _, t := range match.Targets(*f, service) {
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
