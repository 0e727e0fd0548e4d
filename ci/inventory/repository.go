package inventory

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/baseline"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/dashboard"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/platform"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
	"github.com/evctl/evctl/registry/dir"
)

// A source is one repository under way.
type source struct {
	Options
	lacksLists bool              // enrol has removed places of consumers
	project    platform.Project  // zero outside of a fleet
	group      *group            // nil if there is none
	policy     *dashboard.Policy // the repository's own
	config     *config.Config
	files      fs.FS // the work tree
	repo       *git.Repo
	name       string
	commit     string            // HEAD; empty before the first commit
	origin     string            // the address of the remote
	fixes      map[string]string // by rule id
	assumed    []string          // the files that assume has written
	unread     []string          // the sources that lint has not read
	report     report.Report
	notes      []string
	out        dashboard.Dashboard

	filed []exceptions.Exception // the entries that the default branch has or had

	// Each reads once, for all parts of the dashboard.
	calendar func() (exceptions.Calendar, error)
	unmerged func() ([]git.Branch, error)

	jvm *published.JVM // see evidenceOptions

	settings map[string]dir.Settings // by subject

	knowsConsumers bool // every contract was read
	lacksUpstream  bool // the fleet's clone lacks an upstream submodule
}

// repository gathers from the repository that dir lies in.
func repository(ctx context.Context, dir string, o Options, g *group) (dashboard.Dashboard, error, error) {
	repo, err := git.Open(ctx, dir, git.Offline)
	if err != nil {
		return unjudged(dir, err), err, nil
	}
	defer repo.Close()
	s := &source{Options: o, group: g, repo: repo, origin: repo.Origin(ctx), files: confined.Dir(repo.Root()), fixes: map[string]string{}}
	s.name = nameOf(s.origin, repo.Root())
	if o.fleet != nil {
		s.project = o.fleet.projects[dir]
		s.name = s.project.Name
	}
	failure := s.excuseEmpty(s.judge(ctx, dir))
	if ctx.Err() != nil {
		return s.out, nil, ctx.Err()
	}
	if s.config != nil {
		s.calendar = sync.OnceValues(func() (exceptions.Calendar, error) { return ci.Calendar(s.config, s.files) })
		s.unmerged = sync.OnceValues(func() ([]git.Branch, error) { return git.Unmerged(ctx, repo) })
		for _, part := range []func(context.Context) error{s.exceptions, s.history, s.requests, s.debt, s.accepted, s.breakRequests, s.subjects, s.consumers, s.services, s.owners} {
			if err := part(ctx); err != nil {
				s.notes = append(s.notes, err.Error())
			}
		}
	}
	adoption := s.adoption(ctx)
	entry := dashboard.Repository{Name: s.name, Commit: s.commit, Day: dashboard.DayOf(s.Now), Policy: s.policy, Families: s.report.Families, Summary: s.report.Summary, Notes: append(s.report.Notes, s.notes...)}
	entry.Adoption, entry.Assumed = adoption, len(s.assumed) > 0
	entry.Owner, entry.Gate = s.repositoryOwner(), s.gate()
	entry.Gaps, entry.DualWritesDue = s.gaps(), s.dualWritesDue()
	entry.Differs = s.looserSettings(ctx)
	entry.Exemptions, entry.Authors = s.report.Exemptions, s.exemptionAuthors(ctx)
	s.addCodeOwners(&entry)
	entry.ConsumersUnread = !s.knowsConsumers
	if failure != nil {
		entry.Unjudged = failure.Error()
		if s.config == nil || errors.Is(failure, config.ErrNothing) || errors.As(failure, new(*ci.UsageError)) || errors.As(failure, new(*yamldoc.Error)) {
			entry.Cause = dashboard.NotActed // a file is missing or damaged
		}
	}
	s.out.Repositories = []dashboard.Repository{entry}
	s.out.Findings = s.findingGroups()
	if failure == nil && s.config != nil {
		s.out.History = append(s.out.History, s.snapshot())
	}
	if failure != nil && s.lacksEvctl() { // no team has asked for this check, so it fails no job
		delete(s.fleet.producers, s.name)
		failure = nil
	}
	if failure == nil {
		failure = s.writeEvidence()
	}
	return s.out, failure, ctx.Err()
}

// unjudged is a repository that cannot even be opened.
func unjudged(dir string, err error) dashboard.Dashboard {
	name := dir
	if full, failed := filepath.Abs(dir); failed == nil {
		name = filepath.Base(full)
	}
	return dashboard.Dashboard{Repositories: []dashboard.Repository{{Name: name, Unjudged: err.Error()}}}
}

// judge runs the gate on everything. HEAD counts as published: a dashboard
// shows a state, not a change.
func (s *source) judge(ctx context.Context, dir string) (err error) {
	if err = s.configureOrAssume(ctx, dir); err != nil {
		return err
	}
	if s.fleet != nil {
		s.fleet.enrol(ctx, s)
	}
	if s.commit, err = s.repo.Head(ctx); err != nil {
		return err
	}
	if s.fleet != nil {
		s.takeEvidence(ctx)
	}
	o := s.options()
	isAbsent := func(entry string) bool { return discover.AbsentSubmodule(s.files, entry+"/") != nil }
	if s.lacksUpstream = s.fleet != nil && slices.ContainsFunc(s.config.Upstream, isAbsent); s.lacksUpstream {
		s.config.Upstream = slices.DeleteFunc(s.config.Upstream, isAbsent)
		// These rules would take an unread subject for a missing one.
		o.Skip = []string{"lint/bad-directive", "contract/event-unknown", "rfc/reg-001", "envelope/schema-known", "envelope/dataschema-known", "envelope/bundle-stale"}
	}
	o.Against, o.All, o.Offline, o.Tool = "=HEAD", true, s.Offline, s.Tool
	hidden.Of(&o).RecordUnread = func(files []string) { s.unread = files }
	if len(s.assumed) > 0 {
		hidden.Of(&o).RecordOrigin = s.assumeDebt
	}
	s.report, err = ci.Run(ctx, o)
	for i, f := range s.report.Families {
		if f.State == report.Cached { // a dashboard is the same with and without the cache
			s.report.Families[i].State = report.LookedAt
		}
	}
	s.report.Summarize()
	return err
}

// nameOf is the name people know a repository by: owner and name from the
// address it was cloned from, else its folder.
func nameOf(origin, root string) string {
	at := strings.TrimSuffix(strings.TrimSuffix(strings.TrimSpace(origin), "/"), ".git")
	if u, err := url.Parse(at); err == nil && u.Host != "" && u.Scheme != "file" {
		at = u.Path
	} else if host, rest, ok := strings.Cut(at, ":"); ok && !strings.Contains(host, "/") && !strings.HasPrefix(rest, "//") {
		at = rest // git@host:owner/name
	} else {
		return filepath.Base(root)
	}
	owner, name := path.Split(strings.Trim(at, "/"))
	return path.Join(path.Base(owner), name)
}

// debt lists what the baseline holds, except for breaks that were accepted since and findings that are overdue.
func (s *source) debt(context.Context) error {
	name := s.config.BaselineFile()
	text, err := fs.ReadFile(s.files, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("read %s: %w", name, err)
	}
	file, err := baseline.Parse(name, text)
	if err != nil {
		return err
	}
	ended := acceptedIDs(s.report.Findings)
	for _, f := range s.report.Findings {
		if f.Overdue != "" {
			ended[f.ID()], ended[match.Site(f)] = true, true
		}
	}
	for _, e := range file.Entries {
		if ended[e.ID] {
			continue
		}
		s.out.Debt = append(s.out.Debt, dashboard.Debt{Repository: s.name, ID: e.ID, Rule: e.Rule, Subject: e.Subject, Path: e.Path, Owner: e.Owner, Since: dashboard.Day(e.Since)})
	}
	return nil
}

// counted counts the findings of a subject that nothing waives.
func counted(findings []evctl.Finding, subject string) (errs, warnings int) {
	for _, f := range findings {
		switch {
		case f.Subject != subject || f.Waived():
		case f.Severity == evctl.Error:
			errs++
		case f.Severity == evctl.Warning:
			warnings++
		}
	}
	return errs, warnings
}
