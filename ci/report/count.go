package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/output/words"
	textfmt "github.com/evctl/evctl/internal/text"
)

// against says what the run compared with, or "".
func against(a Against) string {
	var parts []string
	if a.Name != "" {
		name := a.Name
		if len(a.Commit) >= 7 {
			name += " at " + a.Commit[:7]
		}
		parts = append(parts, name)
	}
	if a.Registry != "" {
		parts = append(parts, "registry "+a.Registry)
	}
	if len(parts) == 0 {
		return ""
	}
	text := "compared with " + strings.Join(parts, " and ")
	if a.Mode != "" {
		text += " (" + strings.TrimSuffix(a.Mode+", "+a.Policy, ", ") + ")"
	}
	return text
}

// counted writes the counts of a family: "3 subjects, 9 versions".
func counted(counts map[string]int) string {
	var parts []string
	names := slices.Sorted(maps.Keys(counts))
	if slices.Contains(names, "decided-verdicts") { // they take the place of the total, which JSON keeps
		names = slices.DeleteFunc(names, func(name string) bool { return name == "verdicts" || name == "decided-verdicts" })
		names = append(names, "decided-verdicts")
	}
	for _, name := range names {
		if name == "unresolved-publish-calls" || name == "unresolved-write-calls" { // JSON keeps them; those that matter are undecided
			continue
		}
		if name == "undecided-verdicts" {
			parts = append(parts, textfmt.Count(counts[name], "verdict", "verdicts")+" with "+words.NoEvidence)
			continue
		}
		plural := strings.ReplaceAll(name, "-", " ")
		parts = append(parts, textfmt.Count(counts[name], strings.TrimSuffix(plural, "s"), plural))
	}
	return strings.Join(parts, ", ")
}

// lookedAt says what of a family was looked at, "3 subjects, 9 versions, cached",
// or why nothing was, "not looked at (no event changed)".
func lookedAt(f Family) string {
	var parts []string
	if c := counted(f.Counts); c != "" {
		parts = append(parts, c)
	}
	if f.State != LookedAt {
		parts = append(parts, strings.ReplaceAll(string(f.State), "-", " "))
	}
	text := strings.Join(parts, ", ")
	if f.Note != "" {
		text = strings.TrimSpace(text + " (" + f.Note + ")")
	}
	return text
}

// headline counts the findings that are not waived: "3 errors, 1 warning".
func headline(s Summary) string {
	var parts []string
	add := func(n int, one, many string) {
		if n > 0 {
			parts = append(parts, textfmt.Count(n, one, many))
		}
	}
	add(s.Error, "error", "errors")
	add(s.Warning, "warning", "warnings")
	add(s.Info, "note", "notes")
	switch {
	case len(parts) > 0:
		return strings.Join(parts, ", ")
	case s.Accepted+s.Ignored > 0:
		return "no open findings"
	case s.Excepted+s.Known+s.Hidden > 0:
		return "no new findings"
	}
	return "no findings"
}

// asides counts what the headline leaves out, a phrase each.
func asides(s Summary) []string {
	var parts []string
	add := func(n int, format string) {
		if n > 0 {
			parts = append(parts, fmt.Sprintf(format, n))
		}
	}
	add(s.Accepted, "%d accepted "+textfmt.Plural(s.Accepted, "break", "breaks"))
	add(s.Excepted, "%d excepted")
	add(s.Ignored, "%d ignored")
	add(s.Known, "%d known")
	add(s.Hidden, "%d hidden by --new")
	add(s.Pending, "%d waiting for approval")
	add(s.Unverified, "%d with an unverified event")
	return parts
}

// strictly says how many changes only tolerant readers survive, or "".
func strictly(s Summary) string {
	if s.Strict == 0 {
		return ""
	}
	return fmt.Sprintf("%d %s would break a reader that rejects unknown fields", s.Strict, textfmt.Plural(s.Strict, "change", "changes"))
}
