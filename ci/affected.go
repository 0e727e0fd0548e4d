package ci

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/registry"
	"github.com/evctl/evctl/registry/dir"
)

// affected returns the subjects that the change touches, sorted: through their
// own files, and through files that they refer to. If the change moves the registry,
// it touches all.
func (r *run) affected(ctx context.Context, s *sides) ([]string, error) {
	names := map[string]bool{}
	for _, name := range r.accepted.subjects {
		if s.has(name) || r.byTag() { // a removal counts until it is released
			names[name] = true
		}
	}
	var shared []string
	for file := range r.scope.changed {
		if !r.couldBeSchema(file) {
			continue
		}
		for _, side := range []*dir.Registry{s.base, s.current} {
			if name, ok := side.SubjectOf(file); ok && name != "" {
				names[name] = true
			}
		}
		if r.mayBeShared(ctx, s, file) {
			shared = append(append(shared, file), r.aliases(s, file)...)
		}
	}
	if err := r.addDependents(ctx, s, shared, names); err != nil {
		return nil, err
	}
	if r.moved() {
		for _, name := range append(s.base.Subjects(), s.current.Subjects()...) {
			names[name] = true
		}
	}
	if r.formerRegistry() != r.config.Registry {
		for _, name := range s.current.Subjects() {
			if s.meetsOthers(name) {
				names[name] = true
			}
		}
	}
	subjects := slices.Sorted(maps.Keys(names))
	s.git.ReadHistories(ctx, subjects)
	return subjects, nil
}

// moved reports whether the change configures other places for schemas. Places
// that nobody configured follow the files.
func (r *run) moved() bool {
	return !r.underBase && r.base != nil && r.base.File+r.config.File != "" && !reflect.DeepEqual(layoutOf(r.base), layoutOf(r.config))
}

// mayBeShared reports whether a changed file can alter what other subjects refer to.
// A further version of a published subject cannot: references keep their version,
// unless that is a draft.
func (r *run) mayBeShared(ctx context.Context, s *sides, file string) bool {
	role, _ := s.current.Role(file)
	name, _ := s.current.SubjectOf(file)
	if role != dir.Member {
		return discover.OwnName(file) == ""
	}
	if !s.current.InPlace(name) {
		published, _ := s.base.Versions(ctx, name)
		return (len(published) == 0 || r.byTag()) && discover.OwnName(file) == ""
	}
	return r.saysMore(file)
}

// saysMore reports whether a file changed in more than comments and spacing.
func (r *run) saysMore(file string) bool {
	var texts [2]evctl.Schema
	for i, side := range []fs.FS{r.scope.ancestor, r.scope.current} {
		raw := discover.Read(side, file)
		var err error
		if texts[i].Format, texts[i].Text, err = schemafile.Decode(file, raw); err != nil || raw == nil {
			return true
		}
	}
	return !registry.Same(&texts[0], &texts[1])
}

// addDependents adds the subjects that refer to shared files. The old side is asked
// only about deleted or edited files that may have been found by name; whoever lost a
// Protobuf import still names its path.
func (r *run) addDependents(ctx context.Context, s *sides, shared []string, names map[string]bool) error {
	if len(shared) == 0 {
		return nil
	}
	current, err := dir.Open(r.scope.unignored, layoutOf(r.config)) // without histories
	if err != nil {
		return err
	}
	byName := slices.DeleteFunc(slices.Clone(shared), func(file string) bool {
		_, err := fs.Lstat(r.scope.ancestor, file)
		return err != nil || strings.EqualFold(path.Ext(file), evctl.Protobuf.Ext())
	})
	for side, files := range map[*dir.Registry][]string{s.base: byName, current: shared} {
		dependents, err := side.Dependents(ctx, files...)
		if err != nil {
			return err
		}
		for _, name := range dependents {
			names[name] = true
		}
	}
	return nil
}
