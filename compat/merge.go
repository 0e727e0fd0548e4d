package compat

import (
	"slices"

	"github.com/evctl/evctl"
)

// A merger joins what the comparisons with several versions, oldest first,
// have found about one new version.
type merger struct {
	new      *evctl.Schema
	verdict  evctl.Verdict
	findings []evctl.Finding
	index    map[findingKey]int // into findings
}

// A fact is what a finding's fingerprint is made of, and its file, which tells an
// old version that does not parse from the new one.
type fact struct{ rule, subject, path, key, below, file string }

func factOf(f *evctl.Finding) fact {
	return fact{f.Rule, f.Subject, f.Path, f.Key, f.Below, f.Position.File}
}

// findingKey says when two findings are one.
type findingKey struct {
	fact
	direction evctl.Direction
}

func newMerger(new *evctl.Schema) *merger {
	return &merger{new: new, verdict: evctl.Compatible, index: map[findingKey]int{}}
}

func (m *merger) add(old *evctl.Schema, j evctl.Judgement) {
	m.verdict = worse(m.verdict, j.Verdict)
	m.addFindings(old, j.Findings)
}

// worse returns the verdict on two comparisons together.
func worse(a, b evctl.Verdict) evctl.Verdict {
	order := []evctl.Verdict{evctl.Compatible, evctl.Undecided, evctl.Incompatible, evctl.Invalid}
	if slices.Index(order, b) > slices.Index(order, a) {
		return b
	}
	return a
}

// addFindings takes over the newest version's wording, place and witness for a
// fact already known, unless its severity is lower, and adds the version to those that it breaks.
func (m *merger) addFindings(old *evctl.Schema, findings []evctl.Finding) {
	m.findings = slices.Grow(m.findings, len(findings))
	for _, f := range findings {
		m.complete(&f, old)
		key := findingKey{factOf(&f), f.Direction}
		i, known := m.index[key]
		if !known {
			m.index[key] = len(m.findings)
			m.findings = append(m.findings, f)
			continue
		}
		earlier := m.findings[i]
		if f.Severity < earlier.Severity {
			f, earlier = earlier, f
		}
		f.Breaks, f.Repeated = union(earlier.Breaks, f.Breaks), f.Repeated || earlier.Repeated
		m.findings[i] = f
	}
}

// complete fills in what engines, which know two texts and no registry, leave open.
func (m *merger) complete(f *evctl.Finding, old *evctl.Schema) {
	if f.Subject == "" {
		f.Subject = m.new.Subject
	}
	if f.Position.File == "" {
		f.Position.File = m.new.File
	}
	if f.Old != nil {
		from := *f.Old
		from.Version = old.Version
		f.Old = &from
	}
	if f.Direction != "" && old.Version > 0 {
		f.Breaks = []int{old.Version}
	}
}

func (m *merger) judgement() evctl.Judgement {
	nameReplaced(m.findings)
	findings := joinDirections(m.findings)
	evctl.SortFindings(findings)
	return evctl.Judgement{Verdict: m.verdict, Findings: findings}
}
