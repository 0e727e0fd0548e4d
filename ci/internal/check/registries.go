package check

import (
	"cmp"
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

// Registries are the states of the schema registry that a check compares.
type Registries struct {
	Layout    dir.Layout    // of the files that are checked
	Head      *dir.Registry // nil if the scope has no schemas
	Ancestor  *dir.Registry // where the change started
	Published *dir.Registry // what the base branch publishes; nil if the change touches no schema
	Touched   []string      // the subjects that the change affects, sorted

	WithSubmodules *dir.Registry // nil unless Head lacks a checked-out submodule; see CheckedOut

	// Original returns Published under the base branch's layout alone. Drafts returns the base
	// branch's files, if only releases are published. The functions and their results may be nil.
	Original, Drafts func() *dir.Registry

	Joined        evctl.Source              // Published, joined with the remote registry if that is asked
	Remote        sources.Remote            // nil if it is not asked
	FormerRemote  sources.Remote            // the base branch's, under its names; nil if it has none
	RemoteSkipped bool                      // there is a remote registry, and it is not asked
	Switched      bool                      // the change names another remote registry or context, or the first
	Renames       func(subject string) bool // see IsRenamed; may be nil
}

// CheckedOut returns Head with the files of all checked-out submodules. Events, code and contracts are checked against it.
func (r *Registries) CheckedOut() *dir.Registry { return cmp.Or(r.WithSubmodules, r.Head) }

// IsRenamed reports whether the change gives a subject another name in the remote registry.
func (r *Registries) IsRenamed(subject string) bool { return r.Renames != nil && r.Renames(subject) }

// MeetsOtherVersions reports whether the change puts a subject beside other versions of a remote registry.
func (r *Registries) MeetsOtherVersions(subject string) bool {
	return r.Switched || r.IsRenamed(subject)
}

// Has reports whether Head has a subject.
func (r *Registries) Has(subject string) bool { return HasSubject(r.Head, subject) }

// IsPublished reports whether the base branch has a subject.
func (r *Registries) IsPublished(subject string) bool { return HasSubject(r.Published, subject) }

// HasSubject reports whether a registry, which may be nil, has a subject.
func HasSubject(r *dir.Registry, name string) bool {
	return r != nil && r.SettingsPosition(name, "").File != ""
}

// Publishers returns the registries that tell what the base branch publishes of a subject.
func (r *Registries) Publishers(subject string) []*dir.Registry {
	if r.Original != nil && HasSubject(r.Original(), subject) {
		return []*dir.Registry{r.Published, r.Original()}
	}
	return []*dir.Registry{r.Published}
}

// Draft returns what the base branch has in the place of a new version, or nil.
func (r *Registries) Draft(ctx context.Context, v *evctl.Schema) *evctl.Schema {
	if r.Drafts == nil || r.Drafts() == nil {
		return nil
	}
	versions, _ := r.Drafts().Versions(ctx, v.Subject) // reads no history, so it cannot fail
	if at := slices.IndexFunc(versions, func(d *evctl.Schema) bool { return d.File == v.File }); at >= 0 {
		return versions[at]
	}
	if len(versions) == 0 {
		return nil
	}
	return versions[len(versions)-1]
}

// Pair returns Head and Published, which are linked already.
func (r Registries) Pair() sources.Pair { return sources.Pair{Current: r.Head, Published: r.Published} }
