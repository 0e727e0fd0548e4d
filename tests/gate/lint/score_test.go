//go:build corpus

package lint_test

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// minRecall is the share of a pool's faults that a default run must report.
const minRecall = 0.90

// A pool is a group of kinds whose recall has a threshold.
type pool struct {
	name  string
	kinds []string
}

var pools = []pool{
	{"dual writes", []string{"dual-write", "publish-in-tx", "outbox-wrong-handle"}},
	{"keys", []string{"missing-idem-key", "idem-key-minted-per-attempt", "retry-inner-nonidempotent", "handler-no-idem-key", "idem-check-then-act", "idem-store-redis-only"}},
}

// otherRuleOf maps a kind to a second rule that reports the same fault, with or
// without a transaction around the publish.
var otherRuleOf = map[string]string{"dual-write": "lint/publish-in-tx", "publish-in-tx": "lint/dual-write"}

// shown reports whether a run prints the finding without -v.
func (f finding) shown() bool { return f.Severity != "info" }

func (l *label) asksFor(f finding) bool {
	return f.Rule == ruleOf[l.Kind] || f.Rule == otherRuleOf[l.Kind]
}

func (l *label) missed() bool {
	return l.Verdict == "must-report" && !slices.ContainsFunc(l.found, func(f finding) bool { return f.shown() && l.asksFor(f) })
}

// undecided ignores the severity: the finding is a warning only in a changed file.
func (l *label) undecided() bool {
	return slices.ContainsFunc(l.found, func(f finding) bool { return f.Rule == "lint/undecided" })
}

// wrong returns the findings on a function that must not be reported, without
// those that another label of the function asks for or leaves open. A label says
// nothing about a rule that has no kind of label.
func (l *label) wrong(labels []*label) []finding {
	others, labelled := l.sameFunction(labels), slices.Collect(maps.Values(ruleOf))
	return slices.DeleteFunc(slices.Clone(l.found), func(f finding) bool {
		return l.Verdict != "must-not-report" || !f.shown() || !slices.Contains(labelled, f.Rule) ||
			slices.ContainsFunc(others, func(o *label) bool { return o.Verdict != "must-not-report" && o.asksFor(f) })
	})
}

// A score counts the outcomes of some labels.
type score struct {
	name                                string
	faults, reported, silent            int // of must-report
	correct, wrong, errors, undecidable int // of must-not-report
}

func scoreOf(name string, labels []*label, in func(*label) bool) score {
	s := score{name: name}
	count := func(n *int, holds bool) {
		if holds {
			*n++
		}
	}
	for _, l := range labels {
		switch {
		case !in(l):
		case l.Verdict == "must-report":
			s.faults++
			count(&s.reported, !l.missed())
			count(&s.silent, l.missed() && !l.undecided())
		case l.Verdict == "must-not-report":
			wrong := l.wrong(labels)
			s.correct++
			count(&s.wrong, len(wrong) > 0)
			count(&s.errors, slices.ContainsFunc(wrong, func(f finding) bool { return f.Severity == "error" }))
			count(&s.undecidable, l.undecided())
		}
	}
	return s
}

func (s score) recall() float64 { return float64(s.reported) / float64(s.faults) }

// poolScores scores each pool twice: whole, and without the repository that has
// the most of the pool's faults.
func poolScores(labels []*label) []score {
	var scores []score
	for _, p := range pools {
		in := func(l *label) bool { return slices.Contains(p.kinds, l.Kind) }
		faults, largest := map[string]int{}, ""
		for _, l := range labels {
			if in(l) && l.Verdict == "must-report" {
				if faults[l.Repo]++; faults[l.Repo] > faults[largest] {
					largest = l.Repo
				}
			}
		}
		if largest != "" {
			scores = append(scores, scoreOf(p.name, labels, in),
				scoreOf(p.name+" without "+path.Base(largest), labels, func(l *label) bool { return in(l) && l.Repo != largest }))
		}
	}
	return scores
}

func total(labels []*label) score { return scoreOf("all", labels, func(*label) bool { return true }) }

// shortfalls lists the thresholds that the run misses. Recall has a threshold
// only on the whole corpus.
func shortfalls(labels []*label, whole bool) []string {
	var out []string
	for _, s := range poolScores(labels) {
		if whole && s.recall() < minRecall {
			out = append(out, fmt.Sprintf("recall for %s is %.2f, below %.2f", s.name, s.recall(), minRecall))
		}
	}
	all := total(labels)
	if all.silent > 0 {
		out = append(out, fmt.Sprintf("faults that are neither reported nor undecided: %d", all.silent))
	}
	if all.errors > 0 {
		out = append(out, fmt.Sprintf("errors on code that must not be reported: %d", all.errors))
	}
	return out
}

// reportTable has a row for each kind, each pool and all labels.
func reportTable(labels []*label) string {
	kinds := map[string]bool{}
	for _, l := range labels {
		kinds[l.Kind] = true
	}
	var scores []score
	for _, kind := range slices.Sorted(maps.Keys(kinds)) {
		scores = append(scores, scoreOf(kind, labels, func(l *label) bool { return l.Kind == kind }))
	}
	const row = "%-36s %6v %8v %6v %6v   %7v %8v %6v %9v\n"
	var b strings.Builder
	fmt.Fprintf(&b, row, "", "faults", "reported", "recall", "silent", "correct", "reported", "errors", "undecided")
	for _, s := range slices.Concat(scores, poolScores(labels), []score{total(labels)}) {
		recall := ""
		if s.faults > 0 {
			recall = fmt.Sprintf("%.2f", s.recall())
		}
		fmt.Fprintf(&b, row, s.name, s.faults, s.reported, recall, s.silent, s.correct, s.wrong, s.errors, s.undecidable)
	}
	return b.String()
}

// reportMisses lists the labels that lint contradicts, each with its findings.
func reportMisses(labels []*label) string {
	var silent, undecided, wrong strings.Builder
	for _, l := range labels {
		b, found := &wrong, l.wrong(labels)
		switch {
		case l.missed() && l.undecided():
			b, found = &undecided, l.found
		case l.missed():
			b, found = &silent, l.found
		case len(found) == 0:
			continue
		}
		fmt.Fprintf(b, "%s %s %s:%d %s\n    %s\n", l.ID, l.Kind, path.Join(l.folder(), l.File), l.Line, l.Function, l.Why)
		for _, f := range found {
			fmt.Fprintf(b, "    found: %s\n", f)
		}
	}
	return "\nmissed in silence:\n" + silent.String() + "\nmissed, but undecided:\n" + undecided.String() + "\nreported, and should not be:\n" + wrong.String()
}
