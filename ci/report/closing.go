package report

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/output/escape"
)

// closing tells, a family each, what was looked at, and then counts.
func (t *text) closing(r *Report, problems []problem) {
	t.families(r)
	for _, e := range t.style.exemptions(r) {
		t.line(t.ink.dim("- "), escape.Line(e.sentence()))
	}
	for _, note := range t.style.notes(r) {
		t.line(t.ink.dim("- "), escape.Line(note))
	}
	parts := append([]string{t.headline(r)}, asides(r.Summary)...)
	if t.style.Elapsed >= time.Millisecond {
		parts = append(parts, t.style.Elapsed.Round(precision(t.style.Elapsed)).String())
	}
	t.line(strings.Join(parts, t.ink.dim(" · ")))
	for _, file := range r.Unstaged {
		t.line(t.ink.dim("an accepted break is not staged: "), "git add ", escape.Line(t.path(file)))
	}
	if len(r.Unstaged) == 0 && t.style.offersAccept(problems) {
		t.line(t.ink.dim("if the break is intended: "), acceptCommand)
	}
	switch id := firstRule(problems); {
	case id == "":
	case t.style.Details:
		t.line(t.ink.dim("run "), "evctl explain ", id)
	case !t.style.Brief:
		t.line("-v shows the event behind each finding, and how to fix it")
	}
}

// precision is what a reader wants to know of a duration.
func precision(d time.Duration) time.Duration {
	if d < time.Second {
		return time.Millisecond
	}
	return 10 * time.Millisecond
}

func (t *text) headline(r *Report) string {
	text := headline(r.Summary)
	if v := r.Summary.Verdict; v != "" {
		text = string(v) + t.ink.dim(" · ") + text
	}
	if r.Answer != "" {
		text = escape.Line(r.Question) + " " + r.Answer + t.ink.dim(" · ") + text
	}
	switch {
	case r.Summary.Error > 0:
		return t.ink.severity(evctl.Error, text)
	case r.Summary.Warning > 0:
		return t.ink.severity(evctl.Warning, text)
	}
	return text
}

// families writes a line for each family that was looked at, and one for all
// that were not for the same reason.
func (t *text) families(r *Report) {
	var reasons []string
	absent := map[string][]string{}
	for _, f := range t.style.families(r) {
		if f.State == LookedAt || f.State == Cached {
			t.family(f, r.Findings)
			continue
		}
		reason := escape.Line(lookedAt(f))
		if absent[reason] == nil {
			reasons = append(reasons, reason)
		}
		absent[reason] = append(absent[reason], f.Name)
	}
	for _, reason := range reasons {
		t.line(t.ink.dim("- " + reason + ": " + strings.Join(absent[reason], ", ")))
	}
}

// family marks a family as passed only if nothing of it is left out of the verdict.
func (t *text) family(f Family, findings []evctl.Finding) {
	mark := t.ink.good("✓")
	switch worst := worst(findings, f.Name); {
	case worst == evctl.Error:
		mark = t.ink.severity(worst, "✗")
	case worst == evctl.Warning || f.Counts["unchecked-files"] > 0:
		worst = evctl.Warning
		mark = t.ink.severity(worst, "!")
	case f.Hidden > 0 || leavesDoubt(f) || slices.ContainsFunc(findings, func(o evctl.Finding) bool { return o.Waived() && family(o) == f.Name }):
		mark = t.ink.severity(evctl.Warning, "•")
	}
	t.line(strings.TrimRight(fmt.Sprintf("%s %-9s %s", mark, f.Name, escape.Line(lookedAt(f))), " "))
	if t.style.Verbose {
		for _, p := range f.Safe {
			t.line("    ", t.place(evctl.Finding{Position: p.Position}), escape.Line("safe "+p.Question+": "+p.Reason))
		}
		for _, p := range f.Uncovered {
			t.line("    ", t.place(evctl.Finding{Position: p.Position}), escape.Line(p.Message))
		}
	}
}

// leavesDoubt reports whether a family has counted something that its verdict does not cover.
func leavesDoubt(f Family) bool {
	doubts := []string{
		"undecided-calls", "undecided-verdicts", "unfinished-proofs", "internal-errors", "unread", "unanalysed-files", "unordered-files",
		"open-ends", "merged-topics", "unasked-versions",
	}
	return slices.ContainsFunc(doubts, func(name string) bool { return f.Counts[name] > 0 })
}

// worst returns the highest severity in a family that nothing waives.
func worst(findings []evctl.Finding, name string) evctl.Severity {
	severity := evctl.Off
	for _, f := range findings {
		if family(f) == name && !f.Waived() {
			severity = max(severity, f.Severity)
		}
	}
	return severity
}

// exceptionsInUse says how many exceptions waive something and which of them
// ends first, or "".
func exceptionsInUse(findings []evctl.Finding) string {
	var ids []string
	next := ""
	for _, f := range findings {
		if e := f.Exception; e != nil && e.Waives && f.Accepted == nil {
			ids = append(ids, e.ID)
			if next == "" || e.Expires < next {
				next = e.Expires
			}
		}
	}
	slices.Sort(ids)
	n := len(slices.Compact(ids))
	switch n {
	case 0:
		return ""
	case 1:
		return "1 exception in use, expires " + next
	}
	return fmt.Sprintf("%d exceptions in use, the next expires %s", n, next)
}

// firstRule is the rule that explains the most severe problem.
func firstRule(problems []problem) string {
	id, severity := "", evctl.Info
	for _, f := range problems {
		if !f.Waived() && f.Severity > severity {
			id, severity = f.Rule, f.Severity
		}
	}
	return id
}
