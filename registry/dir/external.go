package dir

import (
	"context"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// admits reports whether an external reference of a subject is an opaque type. A change may use
// a name that the base branch does not resolve either, or one that the layout lists. A submodule
// needs no entry, since the gate watches its pin.
func (r *Registry) admits(ctx context.Context, s *subject, e resolve.External) bool {
	if e.Listed && !e.MayBeTypo {
		return true
	}
	base := r.before
	if base == nil {
		return r.admitsInCommit(ctx, s, e)
	}
	base.mu.Lock()
	defer base.mu.Unlock()
	hasMoved := e.Listed && base.resolver.Supplies(e.Format, e.Name)
	movedWithImport := e.Import != "" && base.resolver.DeclaresProto(e.Import, e.Name)
	return e.File != "" || hasMoved || movedWithImport || base.leavesUnresolved(ctx, s.name, e)
}

// admitsInCommit takes a commit as it is, except for a probable typo that a later commit has removed.
func (r *Registry) admitsInCommit(ctx context.Context, s *subject, e resolve.External) bool {
	if e.MayBeTypo && r.tip != nil {
		return r.tip.leavesUnresolved(ctx, s.name, e)
	}
	_, isCommit := r.fsys.(git.Files)
	return isCommit
}

// leavesUnresolved reports whether any subject has an external reference. The likeliest subject
// is resolved first. The registry must be locked.
func (r *Registry) leavesUnresolved(ctx context.Context, likeliest string, e resolve.External) bool {
	isSame := func(other resolve.External) bool { return other.Format == e.Format && other.Name == e.Name }
	uses := func(name string) bool { return slices.ContainsFunc(r.externals(ctx, r.subjects[name]), isSame) }
	return uses(likeliest) || slices.ContainsFunc(r.Subjects(), uses)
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
	for version := range s.files {
		d := r.content(s, version)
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
			if !e.Listed && !e.MayBeTypo {
				origins[e.Origin] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(origins))
}

// fileOfURL returns the existing file that a URL names at the repository's git host, or "".
func (r *Registry) fileOfURL(address string) string {
	file := r.resolver.PathOfURL(address)
	if _, err := fs.Stat(r.fsys, file); file == "" || err != nil {
		return ""
	}
	return file
}

// readRemote returns the address of the checkout's remote origin, or "".
func (l Layout) readRemote() string {
	if l.Checkout == "" {
		return ""
	}
	ctx := context.Background() // Open has no context, and git reads only its configuration
	repo, err := git.Open(ctx, l.Checkout)
	if err != nil {
		return ""
	}
	defer repo.Close()
	return repo.Origin(ctx)
}
