//go:build corpus

package lint_test

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"

	"github.com/evctl/evctl/internal/devtools/corpus"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// A pythonLabel is a label with the last line of its function.
type pythonLabel struct {
	label
	FuncEnd int `json:"func_end"`
}

func (l pythonLabel) contains(f finding) bool {
	return f.Location.File == l.File && l.FuncLine <= f.Location.Line && f.Location.Line <= l.FuncEnd
}

// TestCorpusLintPython scores lint/dual-write on labelled Python services. The unit is a function.
// EVCTL_PYTHON_LABELS names another file of labels in the corpus. A checkout is named owner+name, or name.
func TestCorpusLintPython(t *testing.T) {
	services := map[string][]pythonLabel{}
	for _, l := range corpus.Values[pythonLabel](t, cmp.Or(os.Getenv("EVCTL_PYTHON_LABELS"), "python-labels.jsonl")) {
		if strings.Contains(l.Repo, os.Getenv("EVCTL_LINT_ONLY")) && l.Kind != "missing-idem-key" {
			services[l.folder()] = append(services[l.folder()], l)
		}
	}
	checkouts := cmp.Or(os.Getenv("EVCTL_LINT_CORPUS"), "/tmp/lintcorpus")
	scores, all := map[string]map[string]int{}, map[string]int{}
	for _, folder := range slices.Sorted(maps.Keys(services)) {
		t.Run(folder, func(t *testing.T) {
			r, err := lint(evctltest.Path(t), pythonCheckout(t, checkouts, folder), nil)
			if err != nil {
				t.Fatal(err)
			}
			scores[folder] = scorePython(t, services[folder], r.Findings)
			for column, n := range scores[folder] {
				all[column] += n
			}
			if scores[folder]["faults"] > 0 && scores[folder]["missed"] == scores[folder]["faults"] {
				t.Error("every fault is missed")
			}
		})
	}
	scores["(all)"] = all
	t.Log("\n" + pythonTable(scores))
}

func pythonCheckout(t *testing.T, checkouts, folder string) string {
	_, name, _ := strings.Cut(folder, "+")
	for _, dir := range []string{filepath.Join(checkouts, folder), filepath.Join(checkouts, name)} {
		if _, err := os.Stat(dir); err == nil {
			return dir
		}
	}
	t.Skipf("not in %s: tests/gate/lint/fetch.sh LABELS gets it", checkouts)
	return ""
}

// scorePython counts the outcomes of the faults and of the errors, by column. It logs those that need a review.
func scorePython(t *testing.T, labels []pythonLabel, findings []finding) map[string]int {
	counts := map[string]int{}
	for _, l := range labels {
		if l.Verdict != "must-report" {
			continue
		}
		outcome := l.outcome(findings)
		counts["faults"]++
		counts[outcome]++
		if outcome == "missed" || outcome == "undecided" {
			t.Logf("%s: %s %s:%d %s", outcome, l.ID, l.File, l.Line, l.Function)
		}
	}
	columnOf := map[string]string{"must-report": "true", "debatable": "debatable", "must-not-report": "safe"}
	counted := map[string]bool{}
	for _, f := range findings {
		if f.Rule != "lint/dual-write" || f.Severity != "error" || counted[f.Subject] {
			continue
		}
		counted[f.Subject] = true
		column := "unlabelled"
		for _, l := range labels {
			if l.contains(f) && column != "true" {
				column = columnOf[l.Verdict]
			}
		}
		counts["errors"]++
		counts[column]++
		if column != "true" {
			t.Logf("%s: %s", column, f)
		}
	}
	return counts
}

// outcome names the strongest finding in the label's function.
func (l pythonLabel) outcome(findings []finding) string {
	has := func(rule string, severities ...string) bool {
		return slices.ContainsFunc(findings, func(f finding) bool {
			return l.contains(f) && f.Rule == rule && slices.Contains(severities, f.Severity)
		})
	}
	switch {
	case has("lint/dual-write", "error"):
		return "error"
	case has("lint/dual-write", "warning"):
		return "job"
	case has("lint/undecided", "error", "warning", "info"):
		return "undecided"
	}
	return "missed"
}

func pythonTable(scores map[string]map[string]int) string {
	columns := strings.Fields("faults error job undecided missed errors true debatable safe unlabelled")
	var table strings.Builder
	w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
	fmt.Fprintln(w, "service\t"+strings.Join(columns, "\t"))
	for _, service := range slices.Sorted(maps.Keys(scores)) {
		fmt.Fprint(w, service)
		for _, column := range columns {
			fmt.Fprint(w, "\t", scores[service][column])
		}
		fmt.Fprintln(w)
	}
	w.Flush()
	return table.String()
}
