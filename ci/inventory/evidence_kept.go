package inventory

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// keptFile holds, by project, the evidence that the fleet has seen. A failure thus outlives the team's branch.
const keptFile = "evidence.json"

// kept is what the fleet knows of one project.
type kept struct {
	published.Report
	// Tip is the last commit taken from the branch of evidence. A commit counts once, so a cleared failure does not return.
	Tip   string            `json:"tip,omitempty"`
	Files map[string]string `json:"files,omitempty"` // the last file of each test; see source.testFiles

	named    map[string]string   // the tests that the contracts name in this run
	gone     map[string][]string // by named test, the failures of items that its service has no more
	lintsJVM bool                // in this run
}

func readKept(folder string) (map[string]kept, error) {
	var projects map[string]kept
	file := filepath.Join(folder, keptFile)
	text, err := confined.ReadFile(folder, file)
	if err == nil {
		err = json.Unmarshal(text, &projects)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, usage.Wrap(fmt.Errorf("read %s: %w", file, err), "restore the file, or delete it and lose the failures that teams no longer publish")
	}
	if projects == nil {
		projects = map[string]kept{}
	}
	for _, k := range projects {
		maps.DeleteFunc(k.Tests, func(_ string, test *evidence.File) bool { return test == nil }) // cleared with null
	}
	return projects, nil
}

// attach takes the tests that the contracts name now. A test follows its file to a renamed service.
func (k *kept) attach(files map[string]string) {
	last := maps.Clone(files)
	for _, former := range slices.Sorted(maps.Keys(k.Tests)) {
		if files[former] != "" {
			continue
		}
		last[former] = k.Files[former]
		for _, name := range slices.Sorted(maps.Keys(files)) {
			isRenamed := k.Files[name] == "" && files[name] == k.Files[former]
			if isRenamed {
				k.Tests[name] = evidence.Merge(k.Tests[name], k.Tests[former])
				delete(k.Tests, former)
				delete(last, former)
				break
			}
		}
	}
	k.Files, k.named, k.gone = last, files, map[string][]string{}
}

// siblings returns what is kept of all projects of one project's repository.
func (f *fleet) siblings(project string) (all []kept) {
	for _, other := range slices.Sorted(maps.Keys(f.evidence)) {
		if areOfOneRepository(other, project) {
			all = append(all, f.evidence[other])
		}
	}
	return all
}

// takeOver moves the tests that a project names from the other projects of its repository, which share one report.
func (f *fleet) takeOver(project string, k *kept) {
	tests := map[string]*evidence.File{}
	maps.Copy(tests, k.Tests)
	delete(f.evidence, project)
	for _, sibling := range f.siblings(project) {
		for name := range k.named {
			if test := sibling.Tests[name]; test != nil {
				tests[name] = evidence.Merge(test, cmp.Or(tests[name], test))
				delete(sibling.Tests, name)
			}
		}
	}
	k.Tests = tests
}

func failuresOf(test *evidence.File) []evidence.Result {
	if test == nil {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(test.Results), func(r evidence.Result) bool { return r.Outcome != evidence.Fail })
}

func nameOfResult(r evidence.Result) string { return r.Clause + " of " + r.Item }

// uncounted returns a finding for the failures of a service that none of its verdicts shows.
// It leaves those of items that the service has no more to [fleet.detached].
func (k kept) uncounted(of contracts.Service) []dashboard.Finding {
	var hidden []string
	for name := range k.named {
		if !strings.HasPrefix(name, of.Name+" ") {
			continue
		}
		for _, r := range failuresOf(k.Tests[name]) {
			isAbout := func(v verdict.Verdict) bool { return v.Item == r.Item }
			shows := func(v verdict.Verdict) bool {
				fails := v.Outcome == verdict.Fail || v.Outcome == verdict.Waived
				return fails && v.Clause == r.Clause && (isAbout(v) || v.Item == "" || v.Item == of.Name)
			}
			switch {
			case slices.ContainsFunc(of.Verdicts, shows):
			case r.Item == of.Name || slices.ContainsFunc(of.Verdicts, isAbout):
				hidden = append(hidden, nameOfResult(r))
			default:
				k.gone[name] = append(k.gone[name], nameOfResult(r))
			}
		}
	}
	if len(hidden) == 0 {
		return nil
	}
	return []dashboard.Finding{{
		State: standard.Fails, Location: of.File,
		Message: "a published test failed clauses that do not count yet: " + strings.Join(distinct(hidden), ", "),
		Fix:     "The report of the repository's nightly job has the reasons. Each failure counts once its clause applies, and stands until a published pass replaces it.",
	}}
}

// detached describes the failures of a project that no test of its repository can replace.
func (f *fleet) detached(project string) (failures []string) {
	k := f.evidence[project]
	for _, name := range slices.Sorted(maps.Keys(k.Tests)) {
		var failed []string
		for _, r := range failuresOf(k.Tests[name]) {
			failed = append(failed, nameOfResult(r))
		}
		isNamed := slices.ContainsFunc(f.siblings(project), func(sibling kept) bool { return sibling.named[name] != "" })
		if isNamed {
			failed = k.gone[name]
		}
		if len(failed) > 0 {
			failures = append(failures, fmt.Sprintf("%s (%s)", name, strings.Join(distinct(failed), ", ")))
		}
	}
	if k.JVM.HasFindings() && !k.lintsJVM {
		failures = append(failures, "JVM lint")
	}
	return failures
}

// noteDetached notes such failures at their project or, if that is gone, at another project of the repository.
func (f *fleet) noteDetached(d *dashboard.Dashboard) {
	for _, project := range slices.Sorted(maps.Keys(f.evidence)) {
		i := slices.IndexFunc(d.Repositories, func(r dashboard.Repository) bool { return r.Name == project })
		if i < 0 {
			i = slices.IndexFunc(d.Repositories, func(r dashboard.Repository) bool { return areOfOneRepository(r.Name, project) })
		}
		failures := f.detached(project)
		if i < 0 || len(failures) == 0 {
			continue
		}
		r := &d.Repositories[i]
		note := fmt.Sprintf("a failure stands that the repository no longer tests: %s", strings.Join(failures, ", "))
		if isUnread := r.Adoption == "" || r.ConsumersUnread; isUnread { // an unread file may still name the test
			note = "a failure stands from an earlier run: " + strings.Join(failures, ", ")
		} else {
			note += fmt.Sprintf(". Restore the test and publish a pass, or ask the platform team to delete the entry under %s in the reports' %s", project, keptFile)
		}
		r.Notes = append(r.Notes, note)
	}
}
