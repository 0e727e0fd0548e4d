// Package check defines the values of one check: the [Scope] and [Input] that go in, and the
// [Result] that comes out. Package engine runs a check.
//
// A finding is a value, and an error means that evctl could not check. Nothing decides by the
// wording of a message: a fact that another part needs is a field of the finding.
package check

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/policy"
	"github.com/evctl/evctl/ci/internal/published"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/registry/dir"
)

// Tools are the caches and clients that all checks of a run share.
type Tools struct {
	Decider  evctl.Decider
	Compiler *protobuf.Compiler // for digests and moved messages
	Cache    *diskcache.Cache   // may be nil
	Progress Progress

	Now         time.Time
	WorkDir     string
	Offline     bool // no network is used
	WholeEvents bool // witnesses are shown in their envelope

	PartialConsumers bool // the caller has left lists of consumers out
	ListTypes        bool // Code.FirstSchemas is wanted
	RecallsConsumers bool // an offline check reads the lists of consumers that this clone has last fetched

	Evidence published.Options
}

// An Input holds the arguments of one check, and the registries that follow from them.
// The families only read it.
type Input struct {
	Tools
	Change     *change.Change
	Policy     *policy.Policy
	Scope      Scope
	Registries Registries
}

// Subjects lists the subjects to look at.
func (in *Input) Subjects() []string {
	switch {
	case in.Scope.Subjects != nil:
		return in.Scope.Subjects
	case in.Scope.All:
		return in.Registries.Head.Subjects()
	}
	return in.Registries.Touched
}

// Settings returns a subject's settings under the policy, with the retirements that the change asks for.
func (in *Input) Settings(subject string) dir.Settings {
	own := in.Registries.Head.Settings(subject)
	if in.Policy.SubjectSettings == policy.HeadSide || !in.Registries.IsPublished(subject) {
		return own
	}
	published := in.Registries.Published.Settings(subject)
	published.Retired = own.Retired
	if published.Sunset == "" && own.Sunset != "" { // a first sunset counts, but cannot be backdated
		published.Sunset = max(own.Sunset, in.Now.UTC().Format(time.DateOnly))
	}
	return published
}

// Aliases returns the other paths by which symbolic links lead to a file that is not
// a member of the registry.
func (in *Input) Aliases(file string) []string {
	if role, _ := in.Registries.Head.Role(file); role == dir.Member {
		return nil
	}
	return in.Change.Aliases(file)
}

// Grade drops the findings that are not selected or are off, and applies the policy's severities.
func (in *Input) Grade(found []evctl.Finding) []evctl.Finding {
	return in.Policy.ApplySeverities(in.Scope.Rules.Wanted(found))
}

// Mode is what a subject is judged by.
func (in *Input) Mode(subject string) evctl.Mode {
	if mode := in.Registries.Head.Settings(subject).Mode; mode != nil {
		return *mode
	}
	return in.Policy.Config.Mode(subject)
}

// Namesakes returns the other subjects whose events carry the ids of a subject's remote name. Under the
// base branch's settings, a published subject has its published name.
func (in *Input) Namesakes() func(subject string) []string {
	if in.Registries.Published == nil || !in.Policy.Config.Registry.Remote() {
		return func(string) []string { return nil }
	}
	names := in.RemoteNames()
	if in.Policy.SubjectSettings == policy.BaseSide {
		names = sources.NamesOf(in.Policy.Config.Registry.SubjectName, in.Registries.Published, in.Registries.Head)
	}
	return func(subject string) []string {
		return slices.Compact(slices.Sorted(slices.Values(names.Namesakes(subject))))
	}
}

// RemoteNames returns the names under which the remote registry is asked.
func (in *Input) RemoteNames() *sources.Names {
	return sources.NamesOf(in.Policy.Config.Registry.SubjectName, in.Registries.Head, in.Registries.Published)
}

// WithdrawsUnderFormerName reports whether the change deletes or edits an accepted incompatibility
// of a subject that is gone. Any subject may have that break today, so all are checked.
func (in *Input) WithdrawsUnderFormerName() bool {
	for _, e := range in.Policy.Accepted.Withdrawn.Entries {
		for _, r := range e.Records {
			if strings.HasPrefix(r.Rule, "compat/") && !HasSubject(in.Registries.Head, r.Subject) {
				return true
			}
		}
	}
	return false
}

// Catalog adds the upstream subjects of the checked files to a registry. Only a check of the configured
// paths fails on an unreadable entry: the base branch may have one that the change moves or repairs.
func (in *Input) Catalog(ctx context.Context, cfg *config.Config, own *dir.Registry) (*sources.Catalog, error) {
	pins := in.Change.Head.Files
	if in.Change.IsBaseCheck() {
		pins = in.Change.Proposed().Ancestor.Files // the submodule may lack the base branch's later commits
		if former := in.Policy.Approval.Upstream; cfg == in.Policy.Config && len(former) > 0 {
			cfg = in.Policy.WithConfig(func(c *config.Config) { c.Upstream = former }).Config
		}
	}
	catalog, err := sources.NewCatalog(ctx, cfg, own, in.Change.Unignored, pins)
	if !in.Scope.Has(Paths) {
		err = nil
	}
	return catalog, err
}

// HasLocal is [sources.HasLocal], without another search if the check has found subjects.
func (in *Input) HasLocal(ctx context.Context) bool {
	r := in.Registries
	return r.Head != nil && !r.Layout.Provisional && len(r.Head.Subjects()) > 0 || sources.HasLocal(ctx, in.Policy.Config)
}
