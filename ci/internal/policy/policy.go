// Package policy reads everything that can make a finding go away: the configuration, subject
// settings, consumers, contracts, exceptions and accepted breaks.
//
// A change does not set its own rules. [Read] returns the change's policy, and [Policy.OfBase]
// that of the base branch. directions.go declares for each key which edit is a loosening, and
// so a finding.
package policy

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/consumers"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/contracts/exceptions"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// A Policy holds the rules of one check. Nothing modifies a Policy once it is read.
type Policy struct {
	Config  *config.Config // what the check follows, with the caller's overrides
	Written *config.Config // the change's configuration without overrides
	Base    *config.Config // the base branch's configuration; nil if it has none
	// Approval is Base or the defaults, with the people who may approve.
	Approval *config.Config
	Group    Group // the caller's settings, or those of the list that the base branch follows

	// SubjectSettings is the side whose subject.yaml counts for a published subject.
	SubjectSettings Side
	// FormerRegistry is the remote registry under whose names events were written so far.
	FormerRegistry config.Registry

	ConfigChanged bool // the change adds, edits or removes a configuration
	PlacesChanged bool // Config has other places for schemas, so every subject is affected
	LintChanged   bool // Config has other settings for lint, so all code is affected

	Exceptions   *exceptions.File // nil if there is none
	ExceptionRun exceptions.Run
	Accepted     AcceptedBreaks

	Notes []string // for the report, such as a file that is ignored

	joined    *Group // of the list that the change starts to follow; see readJoined
	overrides overrides
	consumers *consumers.Sources // nil means those of Config, in the files that are checked
}

// A Side is one side of a change.
type Side int

// The sides.
const (
	HeadSide Side = iota
	BaseSide
)

// Options hold what the caller adds to the repository's policy.
type Options struct {
	Now          time.Time
	All          bool                 // exceptions are judged as in a check of everything
	Approvers    []string             // replace the configured ones, if set
	Calendar     *exceptions.Calendar // likewise
	Offline      bool                 // ask no address
	NeedsSchemas bool                 // a repository without a configuration must have or have had something to check
}

// Read returns the change's own policy. given is the work tree's configuration, with the
// caller's overrides. The result has no accepted breaks; see [Policy.WithAccepted].
func Read(ctx context.Context, c *change.Change, given *config.Config, o Options) (*Policy, error) {
	p := &Policy{Config: given}
	if o.NeedsSchemas && !c.HasBase() {
		p.Notes = append(p.Notes, "this is the first commit: nothing was published before it")
	}
	var err error
	if p.Base, err = p.configIn(c, c.Base.Files); err != nil {
		p.Notes = append(p.Notes, fmt.Sprintf("the base branch's configuration is ignored: %v", err))
	}
	if err := p.readMergedConfig(c); err != nil {
		return nil, err
	}
	p.Approval = new(*cmp.Or(p.Base, config.Default()))
	p.readGroup(ctx, c, o)
	p.readJoined(ctx, c, o)
	o.Approvers, o.Calendar = p.Group.Approvers, p.Group.Calendar
	if err := p.readExceptions(c, o); err != nil {
		return nil, err
	}
	if o.NeedsSchemas {
		if err := findRemovedSchemas(c, p.Config); err != nil {
			return nil, err
		}
	}
	p.takeAdoption()
	p.compareWithBase(c)
	return p, nil
}

// Fixed returns a policy with one configuration on both sides, and without exceptions.
func Fixed(c *change.Change, cfg *config.Config) *Policy {
	p := &Policy{Config: cfg, Written: cfg, Base: cfg, Approval: cfg}
	p.compareWithBase(c)
	return p
}

// compareWithBase sets the fields that tell how the configuration differs from the base branch's.
func (p *Policy) compareWithBase(c *change.Change) {
	p.ConfigChanged = p.changesConfig(c)
	p.FormerRegistry = p.formerRegistry()
	if p.Base == nil {
		return
	}
	configured := p.Base.File != "" || p.Config.File != "" // places that nobody configured follow the files
	was, is := sources.Layout(p.Base), sources.Layout(p.Config)
	was.Reserved = is.Reserved // names, not places
	p.PlacesChanged = configured && !reflect.DeepEqual(was, is)
	p.LintChanged = !reflect.DeepEqual(p.Base.Lint, p.Config.Lint)
}

// WithConfig returns the policy with an edited copy of its configuration.
func (p Policy) WithConfig(edit func(*config.Config)) *Policy {
	p.Config = new(*p.Config)
	edit(p.Config)
	return &p
}

// Consumers returns where the declared consumers, topics and replay windows are read.
func (p *Policy) Consumers(c *change.Change) consumers.Sources {
	if p.consumers != nil {
		return *p.consumers
	}
	s := consumers.Sources{Config: p.Config, Files: c.Head.Files, Tolerant: c.Staged}
	if p.ConfigChanged && !c.Landed {
		s.Base = p.Approval
	}
	return s
}

// formerRegistry returns the base branch's remote registry, which may be none, at the change's local place.
func (p *Policy) formerRegistry() config.Registry {
	was := p.Config.Registry
	if !p.ConfigChanged {
		return was
	}
	was.LeaveRemote()
	if p.Base != nil {
		was = p.overrides.on(p.Base).Registry
		was.Name, was.Dir = p.Config.Registry.Name, p.Config.Registry.Dir
	}
	return was
}

// PublishedLayout returns where the base branch has its schemas: where its own
// configuration says, and in the places that the change adds.
func (p *Policy) PublishedLayout() dir.Layout {
	layout := sources.Layout(p.Config)
	if p.Base == nil {
		return layout
	}
	was := sources.Layout(p.Base)
	if was.Dir != "" {
		layout.Name, layout.Dir = was.Name, was.Dir
	}
	layout.Patterns = change.Union(was.Patterns, layout.Patterns)
	layout.ImportRoots = change.Union(was.ImportRoots, layout.ImportRoots)
	layout.External = change.Union(was.External, layout.External)
	layout.Exclude = slices.DeleteFunc(slices.Clone(layout.Exclude), func(glob string) bool { return !slices.Contains(was.Exclude, glob) })
	if p.Base.Dir() != p.Config.Dir() { // the change moves the configuration
		layout.Exclude, layout.Settings, layout.Search = was.Exclude, was.Settings, was.Search
	}
	return layout
}

// ByTag reports whether only tagged commits are published.
func (p *Policy) ByTag() bool { return p.Config.Published.Tags != "" }

// Defaults returns the mode and policy of a subject whose settings name none.
func (p *Policy) Defaults(subject string) (evctl.Mode, evctl.Policy) {
	return p.Config.Mode(subject), p.Config.Semantics.Policy
}

// Severity is the severity of a finding under the configuration. That of a loosening
// is the base branch's, or a change could turn off what guards the rest. It is an error
// only where somebody could approve an exception.
func (p *Policy) Severity(f evctl.Finding) evctl.Severity {
	switch {
	case !finding.IsLoosening(f):
		return p.Config.Severity(f.Rule, f.Severity)
	case p.Base == nil:
		return evctl.Warning
	case len(p.Base.Org.Approvers) == 0:
		return p.Base.Severity(f.Rule, evctl.Warning)
	}
	return p.Base.Severity(f.Rule, evctl.Error)
}

// ApplySeverities applies the configuration's severities and drops what is off.
func (p *Policy) ApplySeverities(found []evctl.Finding) []evctl.Finding {
	for i := range found {
		found[i].Severity = p.Severity(found[i])
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool { return f.Severity == evctl.Off })
}
