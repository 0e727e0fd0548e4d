// Package published defines the report that a team's nightly job publishes for the fleet. The report
// holds what a clone cannot give: the results of tests of running services, and lint of class files.
package published

import (
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// Where a repository holds its report, and the version of the format.
const (
	Branch  = "evctl-evidence"
	File    = "evctl-evidence.json"
	Version = 1
)

// HowTo tells a team how its evidence reaches the fleet.
const HowTo = "set the CI variable EVCTL_EVIDENCE to true, so that the repository's nightly job publishes the result"

// A Report is the evidence of one project.
type Report struct {
	Version int                       `json:"version"`
	Commit  string                    `json:"commit"` // that was checked
	Time    time.Time                 `json:"time"`
	Config  string                    `json:"config,omitempty"` // the project's configuration file
	Tests   map[string]*evidence.File `json:"tests,omitempty"`  // by service and test
	JVM     *JVM                      `json:"jvm,omitempty"`
}

// Parse reads a report. It refuses a time after now, since such a pass would outrank later failures.
func Parse(text []byte, now time.Time) (r Report, err error) {
	if _, err := jsondoc.Parse(File, text); err != nil {
		return r, err
	}
	if err := json.Unmarshal(text, &r); err != nil || r.Version != Version {
		return r, fmt.Errorf("%s is not an evidence report of version %d", File, Version)
	}
	times := []time.Time{r.Time}
	for _, name := range slices.Sorted(maps.Keys(r.Tests)) {
		text, _ := json.Marshal(r.Tests[name])
		if _, err := evidence.Parse(text); err != nil {
			return r, fmt.Errorf("%s: %s: %w", File, name, err)
		}
		times = append(times, r.Tests[name].Time)
	}
	const clockSkew = time.Hour
	if last := slices.MaxFunc(times, time.Time.Compare); last.After(now.Add(clockSkew)) {
		return r, fmt.Errorf("%s is dated in the future, at %s", File, last.UTC().Format(time.RFC3339))
	}
	return r, nil
}

// Update returns what is known after another report: the newer results, and the failures that no newer pass replaces.
func (r Report) Update(next Report) Report {
	if next.Time.Before(r.Time) {
		return r
	}
	tests := map[string]*evidence.File{}
	maps.Copy(tests, r.Tests)
	for name, test := range next.Tests {
		tests[name] = evidence.Merge(tests[name], test)
	}
	next.Tests, next.JVM = tests, r.JVM.update(next.JVM)
	return next
}

// Redact reduces the reasons of a test's failed and inconclusive results to the ids of the probe's tests.
// A reason may quote a response, and a response may echo the request.
func Redact(test *evidence.File) {
	testID := regexp.MustCompile(`\bP-\d\d\b`)
	for i, r := range test.Results {
		if r.Outcome == evidence.Pass {
			continue
		}
		ids := slices.Compact(testID.FindAllString(r.Detail, -1))
		test.Results[i].Detail = strings.TrimPrefix(strings.Join(ids, ", ")+": the report of the repository's nightly job has the reason", ": ")
	}
}
