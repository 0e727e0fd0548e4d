package inventory

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/standard"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/lint/jvm"
)

// takeEvidence makes the team's published evidence an input of the clone's check, which ages that evidence like any other.
func (s *source) takeEvidence(ctx context.Context) {
	k := s.fleet.evidence[s.name]
	if err := s.takePublished(ctx, &k); err != nil {
		s.notes = append(s.notes, fmt.Sprintf("the report on the branch %s does not count: %v", published.Branch, err))
	}
	s.jvm = s.ageJVM(ctx, k.JVM)
	if k.Commit == "" {
		return
	}
	files := s.testFiles()
	k.attach(files)
	s.fleet.takeOver(s.name, &k)
	k.lintsJVM = s.config.Lint.JVM.Enabled
	s.fleet.evidence[s.name] = k
	s.notes = append(s.notes, fmt.Sprintf("evidence of commit %.7s, published on %s", k.Commit, dashboard.DayOf(k.Time)))
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if err := s.placeTest(files[name], k.Tests[name]); err != nil {
			s.notes = append(s.notes, fmt.Sprintf("cannot take the published %s: %v", files[name], cause(err)))
		}
	}
}

// takePublished adds the report on the clone's branch of evidence, if that branch has a new commit.
func (s *source) takePublished(ctx context.Context, k *kept) error {
	tip, err := s.repo.Resolve(ctx, "refs/remotes/origin/"+published.Branch)
	if err != nil || tip == k.Tip {
		return nil
	}
	tree, err := s.repo.Tree(ctx, tip, published.File)
	if err != nil {
		return err
	}
	text, err := fs.ReadFile(tree, published.File)
	if err != nil {
		return err
	}
	r, err := published.Parse(text, s.Now)
	if err != nil {
		return err
	}
	if !s.isOnDefaultBranch(ctx, r.Commit) {
		return fmt.Errorf("its commit %.7s is not on the default branch", r.Commit)
	}
	isRerun := r.Commit != k.Commit && s.isOnDefaultBranch(ctx, k.Commit) && git.Precedes(ctx, s.repo, r.Commit, k.Commit)
	if isRerun {
		return fmt.Errorf("its commit %.7s precedes %.7s, that of an earlier report", r.Commit, k.Commit)
	}
	s.dropStalePasses(ctx, r.Tests)
	if r.Config != s.config.File { // lint has run with the settings of another project
		r.JVM = nil
	}
	if r.JVM != nil {
		r.JVM.Commit, r.JVM.Time = r.Commit, r.Time
	}
	k.Report, k.Tip = k.Update(r), tip
	return nil
}

// dropStalePasses removes the passes of the tests that are not about the clone's files, so that none replaces a failure.
func (s *source) dropStalePasses(ctx context.Context, tests map[string]*evidence.File) {
	files, tree := s.testFiles(), evidence.TreeOf(ctx, s.repo.Root(), s.files)
	for name, test := range tests {
		now, err := tree.State(path.Join(path.Dir(files[name]), test.Folder), test.Inputs)
		isCurrent := files[name] != "" && err == nil && len(test.State.Changes(now)) == 0
		if !isCurrent {
			test.Results = slices.DeleteFunc(test.Results, func(r evidence.Result) bool { return r.Outcome == evidence.Pass })
		}
	}
}

func (s *source) isOnDefaultBranch(ctx context.Context, commit string) bool {
	resolved, err := s.repo.Resolve(ctx, commit)
	isFullID := err == nil && resolved == commit
	return isFullID && (commit == s.commit || git.Precedes(ctx, s.repo, commit, s.commit))
}

// ageJVM returns the result that stands for JVM lint in the clone, which has no classes.
func (s *source) ageJVM(ctx context.Context, result *published.JVM) *published.JVM {
	const how = "; add a compile step to the CI job that writes the report, and " + published.HowTo
	if result == nil {
		return &published.JVM{Outdated: "a clone has no classes" + how}
	}
	var changed []string
	changes, err := git.Between(ctx, s.repo, result.Commit, s.commit)
	for _, c := range changes {
		if jvm.IsSource(c.Path) || jvm.IsSource(c.Old) || jvm.IsBuildFile(c.Path) || c.Path == s.config.File {
			changed = append(changed, c.Path)
		}
	}
	why := cmp.Or(evidence.Stale(changed), evidence.Lapsed(result.Time, s.Now, evidence.DefaultAge, "30d"))
	if err != nil {
		why = "is of a commit that the clone lacks"
	}
	aged := *result
	if why != "" {
		aged.Outdated = "the published lint " + why + how
	}
	return &aged
}

// placeTest writes a published test, which may be nil, into the clone. The failures of a committed file stand.
func (s *source) placeTest(file string, test *evidence.File) error {
	if test == nil {
		return nil
	}
	if path.Ext(file) != ".json" || strings.Contains("/"+strings.ToLower(file), "/.git/") {
		return errors.New("want a .json file of the work tree")
	}
	own, err := s.readTest(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	merged := *evidence.Merge(own, test)
	if own != nil {
		merged.Results = slices.Concat(failuresOf(own), merged.Results)
	}
	text, err := json.MarshalIndent(merged, "", "  ")
	if err != nil {
		return err
	}
	return confined.Dir(s.repo.Root()).WriteFile(file, text)
}

// adviseToPublish says how a test reaches the fleet, in each step and finding that waits for one.
func adviseToPublish(card *dashboard.Card, verdicts []verdict.Verdict) {
	const how = ", put the test's command in the CI variable EVCTL_PROBE, and " + published.HowTo + "."
	probe, replay := requirement.Test(string(evidence.Probe)), requirement.Test(string(evidence.FullReplay))
	advice := map[string]string{
		probe:  "Name a file in the contract's probe.evidence" + how,
		replay: "Name a file in the consumer's fullReplayTest.evidence" + how,
	}
	awaited := func(state standard.State, clause string) string {
		if state != standard.NotKnown {
			return ""
		}
		asksForTest := func(v verdict.Verdict) bool { return v.Clause == clause && v.Awaits != "" }
		if i := slices.IndexFunc(verdicts, asksForTest); i >= 0 {
			return requirement.Test(verdicts[i].Awaits)
		}
		return requirement.Proof(clause)
	}
	var lacksHeader, offersProbe bool
	for i, step := range card.Steps {
		test := awaited(step.State, step.Clause)
		card.Steps[i].Fix = advice[test]
		offersProbe = offersProbe || test == probe
		lacksHeader = lacksHeader || step.Clause == "KEY-001" && step.State == standard.Fails
	}
	if lacksHeader && !offersProbe {
		advice[probe] = "Fix KEY-001 first: a probe needs operations that take a key. " + advice[probe]
	}
	for i, f := range card.Findings {
		if test := awaited(f.State, f.Clause); test != "" {
			card.Findings[i].Fix = advice[test] + " " + f.Fix
		}
	}
}
