// Package waivers reads, lists and edits a repository's exceptions file for the
// evctl exceptions commands. Package contracts/exceptions defines the file and
// its rules.
package waivers

import (
	"errors"
	"fmt"
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/contracts/exceptions/rules"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
)

// A Store is the exceptions file of a repository. Its methods return usage
// errors, unless the file cannot be written.
type Store struct {
	Config *config.Config
	// ResolveRule returns the id of the rule that has the given id or alias.
	ResolveRule func(name string) (id string, ok bool)
}

func (s Store) path() string {
	return filepath.Join(s.Config.Root, filepath.FromSlash(s.Config.Exceptions.File))
}

// checkLinks must precede each call that gives package exceptions the path.
func (s Store) checkLinks() error { return s.classify(confined.Check(s.Config.Root, s.path())) }

// fileError prefixes err with the configured name of the file instead of its
// absolute path.
func (s Store) fileError(err error) error {
	if _, ok := errors.AsType[*atomicfile.Error](err); ok {
		return err
	}
	if path, ok := errors.AsType[*fs.PathError](err); ok {
		err = path.Err
	}
	return fmt.Errorf("%s: %w", s.Config.Exceptions.File, err)
}

// classify marks a non-nil error as a usage error, unless it is a write failure.
func (s Store) classify(err error) error {
	if _, ok := errors.AsType[*atomicfile.Error](err); ok || err == nil {
		return atomicfile.Failed(s.Config.Exceptions.File, err)
	}
	return usage.Wrap(err, "")
}

// Read parses the file. A missing file is empty.
func (s Store) Read() (*exceptions.File, error) {
	text, err := confined.ReadFile(s.Config.Root, s.path())
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, usage.Errorf("", "read %w", s.fileError(err))
	}
	file, err := exceptions.Parse(s.Config.Exceptions.File, text, s.ResolveRule)
	return file, s.classify(err)
}

// Add files a pending exception for the cause of the finding with a fingerprint, which must be in the report.
// If a pending exception covers the finding already, and asks for the same, Add returns that one.
func (s Store) Add(filing exceptions.Filing, fingerprint string, checked *report.Report, now time.Time) (Filed, error) {
	if id := pendingFor(fingerprint, checked); id != "" && s.asksTheSame(id, filing) {
		return Filed{ID: id, Earlier: true}, nil
	}
	return s.add(forCause(filing, fingerprint, checked), now)
}

// Renew files a pending exception with the same scope as filing.Renews, which the file must have.
func (s Store) Renew(file *exceptions.File, filing exceptions.Filing, now time.Time) (Filed, error) {
	filing, err := file.Renew(filing)
	if err != nil {
		return Filed{}, usage.Wrap(err, "")
	}
	return s.add(filing, now)
}

// asksTheSame reports whether an entry has the filing's reason, owner, link and end date, so that nothing is lost without the filing.
func (s Store) asksTheSame(id string, filing exceptions.Filing) bool {
	file, err := s.Read()
	if err != nil {
		return false
	}
	return slices.ContainsFunc(file.Exceptions, func(e exceptions.Exception) bool {
		sameText := e.Reason == filing.Reason && e.Owner == filing.Owner && e.URL == filing.URL
		return e.ID == id && sameText && e.ExpiresAt.Equal(filing.ExpiresAt)
	})
}

// Filed is a pending exception.
type Filed struct {
	ID      string
	Waives  exceptions.Description
	Earlier bool // the file had it already
}

func (s Store) add(filing exceptions.Filing, now time.Time) (Filed, error) {
	if err := s.checkLinks(); err != nil {
		return Filed{}, err
	}
	filing.MaxDays, filing.NeedsURL = s.Config.Org.MaxExceptionDays, s.Config.Org.RequireExceptionURL
	id, err := exceptions.Add(s.path(), filing, now, s.ResolveRule)
	return Filed{ID: id, Waives: filing.Waives}, s.classify(err)
}

// Close ends one exception today.
func (s Store) Close(id string, now time.Time) error {
	if err := s.checkLinks(); err != nil {
		return err
	}
	if err := exceptions.CloseOne(s.path(), id, now, s.ResolveRule); err != nil {
		return s.classify(s.fileError(err))
	}
	return nil
}

// Decide approves or denies a pending exception. The approver must be one of
// the configured approvers.
func (s Store) Decide(id string, ruling exceptions.Ruling, now time.Time) (exceptions.Exception, error) {
	if err := s.checkLinks(); err != nil {
		return exceptions.Exception{}, err
	}
	ruling.Approvers = s.Config.Org.Approvers
	ruling.MaxDays, ruling.NeedsURL = s.Config.Org.MaxExceptionDays, s.Config.Org.RequireExceptionURL
	decided, err := exceptions.Decide(s.path(), id, ruling, now, s.ResolveRule)
	if err != nil {
		return decided, s.classify(s.fileError(err))
	}
	return decided, nil
}

// DecideAccepted approves or denies the pending accepted break with an id, and reports
// whether there is an accepted break with that id.
func (s Store) DecideAccepted(id string, ruling exceptions.Ruling, now time.Time) (bool, error) {
	set, err := accepted.Read(confined.Dir(s.Config.Root), accepted.Folder(s.Config))
	if err != nil {
		return false, usage.Wrap(err, "")
	}
	if i := slices.IndexFunc(set.Faults, func(f evctl.Finding) bool { return f.Subject == id }); i >= 0 {
		return true, usage.Errorf(set.Faults[i].Remedy, "%s: %s", set.Faults[i].Position, set.Faults[i].Message)
	}
	i := slices.IndexFunc(set.Entries, func(e *accepted.Entry) bool { return e.ID == id })
	if i < 0 {
		return false, nil
	}
	err = accepted.Decide(s.Config, set.Entries[i], ruling, now)
	if _, ok := errors.AsType[*atomicfile.Error](err); ok || err == nil {
		return true, atomicfile.Failed(set.Entries[i].File, err)
	}
	return true, usage.Wrap(err, "")
}

// PruneOptions are the flags of evctl exceptions prune.
type PruneOptions struct{ Remove, DryRun bool }

// Action says what happened to an exception, or what would.
func (o PruneOptions) Action(p exceptions.Pruned) string {
	switch {
	case o.DryRun && p.Removed:
		return "would remove"
	case o.DryRun:
		return "would close"
	case p.Removed:
		return "removed"
	}
	return "closed"
}

// Prune closes or removes the exceptions that are expired or unused. The
// findings must come from a check of the whole repository.
func (s Store) Prune(findings []evctl.Finding, o PruneOptions, now time.Time) ([]exceptions.Pruned, error) {
	if err := s.checkLinks(); err != nil {
		return nil, err
	}
	unused := map[string]bool{}
	for _, f := range findings {
		if f.Rule == rules.Unused.ID && path.Dir(f.Position.File) != accepted.Folder(s.Config) {
			unused[f.Subject] = true
		}
	}
	var pruned []exceptions.Pruned
	var err error
	switch {
	case o.DryRun:
		pruned, err = exceptions.Prunable(s.path(), unused, o.Remove, now, s.ResolveRule)
	case o.Remove:
		pruned, err = exceptions.Remove(s.path(), unused, now, s.ResolveRule)
	default:
		pruned, err = exceptions.Close(s.path(), unused, now, s.ResolveRule)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, s.classify(s.fileError(err))
	}
	return pruned, nil
}
