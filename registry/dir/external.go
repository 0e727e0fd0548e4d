package dir

import (
	"context"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// admits reports whether an external reference of a subject is an opaque type. A commit is
// taken as it is. A change may keep such a reference, or add one that the layout lists, but may
// not make opaque what the base branch supplies. A submodule needs no entry, since the gate watches its pin.
func (r *Registry) admits(ctx context.Context, s *subject, e resolve.External) bool {
	base := r.before
	if base == nil {
		_, isCommit := r.fsys.(git.Files)
		return e.Listed || isCommit
	}
	if e.File != "" {
		_, err := fs.Stat(base.fsys, e.File)
		return err != nil && !r.baseSupplies(e.Format, e.Name)
	}
	if r.baseSupplies(e.Format, e.Name) {
		return false
	}
	base.mu.Lock()
	defer base.mu.Unlock()
	isSame := func(other resolve.External) bool { return other.Name == e.Name }
	return e.Listed || slices.ContainsFunc(base.externals(ctx, base.subjects[s.name]), isSame)
}

// externals returns the external references in the files of a subject, which may be nil. It reads no history.
func (r *Registry) externals(ctx context.Context, s *subject) []resolve.External {
	if s == nil {
		return nil
	}
	if s.externals != nil {
		return s.externals
	}
	s.externals = []resolve.External{}
	r.readSettings(s)
	scope := s.scope(func(e resolve.External) bool {
		s.externals = append(s.externals, e)
		return true
	})
	for version, file := range s.files {
		var d *resolve.Document
		if s.inPlace() {
			d = r.content(s)
		} else {
			d = r.document(file)
		}
		if d != nil && d.Err == nil {
			r.resolver.Resolve(ctx, r.schema(s, version, d.Schema), scope)
		}
	}
	return s.externals
}

// UnlistedOrigins returns the entries, sorted, that Layout.External lacks to cover every
// reference that leads outside the repository. Probable typos are left out.
func (r *Registry) UnlistedOrigins(ctx context.Context) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	origins := map[string]bool{}
	for _, s := range r.subjects {
		for _, e := range r.externals(ctx, s) {
			if !e.Listed {
				origins[e.Origin] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(origins))
}

// baseSupplies reports whether the base branch has the target of a reference.
func (r *Registry) baseSupplies(format evctl.Format, name string) bool {
	if r.before == nil {
		return false
	}
	r.before.mu.Lock()
	defer r.before.mu.Unlock()
	return r.before.resolver.Supplies(format, name)
}
