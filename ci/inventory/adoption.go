package inventory

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/adopt"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/adoption"
	"github.com/evctl/evctl/ci/internal/registries"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/platform"
)

// lacksEvctl reports whether the source is a fleet's repository without any configuration.
func (s *source) lacksEvctl() bool { return s.fleet != nil && !s.project.Adopted }

// adoption returns the state of a fleet's repository, and notes a configuration that was removed.
func (s *source) adoption(ctx context.Context) string {
	if s.fleet == nil {
		return ""
	}
	if s.project.Adopted {
		return adoption.Adopted
	}
	removal, found, err := platform.RemovedConfig(ctx, s.repo)
	if err != nil {
		s.notes = append(s.notes, err.Error())
	}
	if !found {
		return adoption.None
	}
	s.notes = append(s.notes, fmt.Sprintf("commit %.7s removed %s", removal.Commit, removal.Path))
	return adoption.Lost
}

// assume writes the configuration and the contracts of evctl init into the fleet's temporary clone.
func (s *source) assume(ctx context.Context) error {
	survey, err := adopt.Look(ctx, s.repo.Root())
	if err != nil {
		return err
	}
	survey.Today = s.Now
	plan := survey.Plan("main")
	isJobOrHook := func(f adopt.File) bool {
		_, err := service.Parse(f.Path, []byte(f.Text))
		return err != nil && f.Path != "evctl.yaml"
	}
	s.assumed, err = survey.Write(adopt.Plan{Files: slices.DeleteFunc(plan.Files, isJobOrHook)})
	return err
}

// configureOrAssume is configure, except that a repository without evctl gets assumed files, and needs nothing to check.
func (s *source) configureOrAssume(ctx context.Context, dir string) error {
	if !s.lacksEvctl() {
		return s.configure(dir)
	}
	if err := s.assume(ctx); err != nil {
		s.notes = append(s.notes, fmt.Sprintf("cannot assume the files of evctl init: %v", err))
	}
	err := s.configure(dir)
	s.policy = &dashboard.Policy{} // the team has chosen none
	if errors.Is(err, config.ErrNothing) {
		return nil
	}
	return err
}

// excuseEmpty makes a note of a fleet's repository that has nothing to check, even after evctl init.
func (s *source) excuseEmpty(failure error) error {
	isEmpty := errors.Is(failure, config.ErrNothing) || errors.Is(failure, registries.ErrNothing)
	if s.fleet == nil || !isEmpty {
		return failure
	}
	s.notes = append(s.notes, registries.ErrNothing.Error())
	return nil
}

// keepAdoption marks the losses that only the last report knows, as after a force push.
func keepAdoption(d, last *dashboard.Dashboard) {
	for i, r := range d.Repositories {
		hadEvctl := func(before dashboard.Repository) bool {
			return areOfOneRepository(before.Name, r.Name) && (before.Adoption == adoption.Adopted || before.Adoption == adoption.Lost)
		}
		if r.Adoption == adoption.None && slices.ContainsFunc(last.Repositories, hadEvctl) {
			d.Repositories[i].Adoption = adoption.Lost
		}
	}
}

// settledAfter is the age at which a break is assumed to be debt.
const settledAfter = 30 * 24 * time.Hour

// assumeDebt marks an old break as known, as the baseline of evctl init would. A revert would be a new break.
func (s *source) assumeDebt(f *evctl.Finding, introduced time.Time) {
	if s.Now.Sub(introduced) >= settledAfter {
		since := dashboard.DayOf(introduced)
		f.Baseline = &evctl.BaselineState{Since: string(since)}
		s.out.Debt = append(s.out.Debt, dashboard.Debt{Repository: s.name, ID: f.ID(), Rule: f.Rule, Subject: f.Subject, Path: f.Path, Since: since})
	}
}
