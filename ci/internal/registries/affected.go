package registries

import (
	"context"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// affected returns the subjects that the change touches, sorted: through their
// own files, and through files that they refer to. If the change moves the registry,
// it touches all.
func (o *opener) affected(ctx context.Context) ([]string, error) {
	names := map[string]bool{}
	for _, name := range o.Policy.Accepted.Subjects {
		if o.Registries.Has(name) || o.Policy.ByTag() { // a removal counts until it is released
			names[name] = true
		}
	}
	for _, name := range o.Registries.Ancestor.Subjects() {
		if o.Registries.Ancestor.Renamed(name) { // perhaps only by a namesake
			names[name] = true
		}
	}
	shared := o.Change.SubmoduleFiles()
	for file := range o.Change.Paths {
		if !o.Change.CouldBeSchema(file) {
			continue
		}
		for _, side := range []*dir.Registry{o.Registries.Ancestor, o.Registries.Head} {
			if name, ok := side.SubjectOf(file); ok && name != "" {
				names[name] = true
			}
		}
		if o.mayBeShared(ctx, file) {
			shared = append(append(shared, file), o.Aliases(file)...)
		}
	}
	if err := o.addDependents(ctx, shared, names); err != nil {
		return nil, err
	}
	if o.Policy.PlacesChanged || o.WithdrawsUnderFormerName() {
		for _, name := range append(o.Registries.Ancestor.Subjects(), o.Registries.Head.Subjects()...) {
			names[name] = true
		}
	}
	if o.Policy.FormerRegistry != o.Policy.Config.Registry {
		for _, name := range o.Registries.Head.Subjects() {
			if o.Registries.MeetsOtherVersions(name) {
				names[name] = true
			}
		}
	}
	subjects := slices.Sorted(maps.Keys(names))
	o.Registries.Published.ReadHistories(ctx, subjects)
	return subjects, nil
}

// mayBeShared reports whether a changed file can alter what other subjects refer to.
// A further version of a published subject cannot: references keep their version,
// unless that is a draft.
func (o *opener) mayBeShared(ctx context.Context, file string) bool {
	role, _ := o.Registries.Head.Role(file)
	name, _ := o.Registries.Head.SubjectOf(file)
	if role != dir.Member {
		return discover.OwnName(file) == ""
	}
	if !o.Registries.Head.InPlace(name) {
		published, _ := o.Registries.Ancestor.Versions(ctx, name)
		return (len(published) == 0 || o.Policy.ByTag()) && discover.OwnName(file) == ""
	}
	return o.Change.AltersSchema(file)
}

// addDependents adds the subjects that refer to shared files. The old side is asked
// only about deleted or edited files that may have been found by name; whoever lost a
// Protobuf import still names its path.
func (o *opener) addDependents(ctx context.Context, shared []string, names map[string]bool) error {
	if len(shared) == 0 {
		return nil
	}
	current, err := dir.Open(o.Change.Compared(), sources.Layout(o.Policy.Config)) // without histories
	if err != nil {
		return err
	}
	o.Registries.Pair().AddEarlier(current, nil)
	byName := slices.DeleteFunc(slices.Clone(shared), func(file string) bool {
		_, err := fs.Lstat(o.Change.Ancestor.Files, file)
		return err != nil || strings.EqualFold(path.Ext(file), evctl.Protobuf.Ext())
	})
	for side, files := range map[*dir.Registry][]string{o.Registries.Ancestor: byName, current: shared} {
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
