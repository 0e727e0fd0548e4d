package policy

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/accepted"
	allrules "github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/app/services"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/rfc/exceptionfile"
)

// readExceptions reads the exceptions of the change and of the base branch. Without a
// configuration on the base branch, nobody may approve.
func (p *Policy) readExceptions(c *change.Change, o Options) (err error) {
	p.Approval.Org.Approvers = o.ApproversOf(p.Approval)
	merged, cfg := p.approvedState(c)
	p.ExceptionRun.Approvers = o.ApproversOf(cfg)
	limits := p.Group.Limits.And(limitsOf(cfg)).And(limitsOf(p.Config))
	p.ExceptionRun.MaxDays, p.ExceptionRun.NeedsURL = limits.MaxDays, limits.NeedsURL
	if p.Exceptions, err = ReadExceptions(c.Head.Files, p.Config.Exceptions.File); err != nil {
		return err
	}
	if p.Exceptions == nil && !c.Paths[p.Approval.Exceptions.File] {
		return nil
	}
	before, err := ReadExceptions(merged, cfg.Exceptions.File)
	if err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("the base branch's exceptions are ignored: %v", err))
		before = nil
	}
	calendar, err := o.CalendarOf(p.Config, c.Head.Files)
	p.ExceptionRun = exceptions.Run{
		Now: o.Now, All: o.All, Calendar: calendar, Base: before, ServiceOf: services.OfCode(p.Config, c.Head.Files),
		Approvers: p.ExceptionRun.Approvers, SameChange: cfg.Exceptions.SameChange == "allow",
		MaxDays: limits.MaxDays, NeedsURL: limits.NeedsURL,
	}
	return err
}

func limitsOf(cfg *config.Config) exceptionfile.Limits {
	return exceptionfile.Limits{MaxDays: cfg.Org.MaxExceptionDays, NeedsURL: cfg.Org.RequireExceptionURL}
}

// approvedState returns the files whose approvals count, and their configuration.
func (p *Policy) approvedState(c *change.Change) (fs.FS, *config.Config) {
	if c.Tip == nil {
		return c.Base.Files, p.Approval
	}
	cfg, _ := p.configIn(c, c.Tip.Files) // without a readable one, that of the commit before counts
	return c.Tip.Files, cmp.Or(cfg, p.Approval)
}

// ApproversOf returns the caller's approvers, or else those of a configuration.
func (o Options) ApproversOf(cfg *config.Config) []string {
	if len(o.Approvers) > 0 {
		return o.Approvers
	}
	return cfg.Org.Approvers
}

// CalendarOf returns the caller's calendar, or else
// reads the organisation's calendar below fsys, the repository's root.
// Without one in the configuration it is Monday to Friday.
func (o Options) CalendarOf(cfg *config.Config, fsys fs.FS) (exceptions.Calendar, error) {
	if o.Calendar != nil {
		return *o.Calendar, nil
	}
	if cfg.Org.Calendar == "" {
		return exceptions.Calendar{}, nil
	}
	text, err := fs.ReadFile(fsys, cfg.Org.Calendar)
	if err != nil {
		return exceptions.Calendar{}, usage.Wrap(fmt.Errorf("read the calendar: %w", err), "org.calendar names the file")
	}
	return exceptions.ParseCalendar(cfg.Org.Calendar, text)
}

// ReadExceptions returns nil if there is no file.
func ReadExceptions(fsys fs.FS, name string) (*exceptions.File, error) {
	text, err := fs.ReadFile(fsys, name)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", name, err)
	}
	return exceptions.Parse(name, text, resolveRule)
}

func resolveRule(name string) (string, bool) {
	rule, ok := allrules.Find(name)
	return rule.ID, ok
}

// AcceptedBreaks are the change's entries, compared with those of the base branch.
type AcceptedBreaks struct {
	accepted.Set
	IsNew     map[*accepted.Entry]bool // the base branch lacks the entry in this form
	Withdrawn accepted.Set             // the entries that the change deletes or edits
	// Subjects are those of the new and the withdrawn entries. They are checked, changed or not.
	Subjects []string
}

// WithAccepted returns the policy with its accepted breaks. A check that looks at no schema
// has no use for them.
func (p Policy) WithAccepted(c *change.Change) (*Policy, error) {
	now, err := accepted.Read(c.Unignored, accepted.Folder(p.Config))
	if err != nil {
		return nil, err
	}
	before, err := accepted.Read(c.Base.Files, accepted.Folder(cmp.Or(p.Base, p.Config)))
	if err != nil {
		before = &accepted.Set{} // then every entry counts as new
	}
	p.Accepted = AcceptedBreaks{Set: *now, IsNew: map[*accepted.Entry]bool{}}
	p.Accepted.Withdrawn.Entries = before.Without(now)
	added := now.Without(before)
	for _, e := range added {
		p.Accepted.IsNew[e] = true
	}
	for _, e := range slices.Concat(added, p.Accepted.Withdrawn.Entries) {
		p.Accepted.Subjects = append(p.Accepted.Subjects, e.Subjects()...)
	}
	return &p, nil
}
