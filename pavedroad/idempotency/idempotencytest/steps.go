package idempotencytest

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/pavedroad/internal/interrupt"
)

// checkSteps compares steps with the record of a test. A file has the records of a test function
// and its subtests, with a line for each path through a version of an operation.
func checkSteps(t testing.TB, steps []interrupt.Step) (faults []error) {
	function, _, _ := strings.Cut(t.Name(), "/")
	file := filepath.Join("testdata", "idempotencytest", function+".txt")
	text, err := os.ReadFile(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return []error{fmt.Errorf("reading the recorded steps: %w", err)}
	}
	lists := byVersion(steps)
	for _, version := range slices.Sorted(maps.Keys(lists)) {
		prefix, list := t.Name()+" "+version+": ", strings.Join(lists[version], ", ")
		switch recorded := linesAfter(string(text), prefix); {
		case len(recorded) == 0:
			t.Cleanup(func() { // one test may call Run for several paths, and all are new
				if t.Failed() {
					return
				}
				if err := appendLine(file, prefix+list); err != nil {
					t.Logf("idempotencytest: the steps are not recorded, so a change will not be noticed: %v", err)
				}
			})
		case !slices.Contains(recorded, list):
			faults = append(faults, fmt.Errorf("the steps of %s have changed from [%s] to [%s], which can strand unfinished operations; "+
				"keep the old steps and raise the handler's Version; if that version was never deployed, or only the test has changed, delete its lines in %s",
				version, strings.Join(recorded, "] or ["), list, file))
		}
	}
	return faults
}

// byVersion groups steps by operation and version, since one handler may call another.
func byVersion(steps []interrupt.Step) map[string][]string {
	lists := map[string][]string{}
	for _, s := range steps {
		version, kind := fmt.Sprintf("%q version %d", s.Operation, s.Version), "step"
		if s.IsCall {
			kind = "call"
		}
		lists[version] = append(lists[version], fmt.Sprintf("%s %q", kind, s.Name))
	}
	return lists
}

// maskIDs hides the generated ids that the steps of a loop have in their names: each name that differs
// in another run, and each UUID, long number or random text, which a test may generate once for all runs.
func maskIDs(steps, otherRun []interrupt.Step) {
	id := regexp.MustCompile(`[0-9A-Z]{20,}|[[:xdigit:]]{8,}(-[[:xdigit:]]{4,})*`)
	for i, s := range steps {
		steps[i].Name = id.ReplaceAllString(s.Name, "*")
		if i < len(otherRun) && otherRun[i].Name != s.Name {
			steps[i].Name = "*"
		}
	}
}

// linesAfter returns the rest of each line that has a prefix.
func linesAfter(text, prefix string) (rests []string) {
	for line := range strings.Lines(strings.TrimPrefix(text, "\uFEFF")) {
		if rest, ok := strings.CutPrefix(strings.TrimSpace(line), prefix); ok {
			rests = append(rests, rest)
		}
	}
	return rests
}

// appendLine uses one write, since parallel subtests share a file.
func appendLine(file, line string) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	if text, _ := os.ReadFile(file); len(text) > 0 && text[len(text)-1] != '\n' {
		line = "\n" + line
	}
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o644)
	if err != nil {
		return err
	}
	_, err = f.WriteString(line + "\n")
	return errors.Join(err, f.Close())
}
