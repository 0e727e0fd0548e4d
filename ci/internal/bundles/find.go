package bundles

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/discover"
)

// globs returns where bundles may be, by the change's configuration and by the base branch's.
func (c checker) globs() []string {
	globs := c.Policy.Config.Bundles
	if !c.isConfigured() {
		globs = []string{path.Join(c.Policy.Config.Dir(), "**/*.zip")}
	}
	if c.Policy.Base != nil {
		globs = change.Union(globs, c.Policy.Base.Bundles)
	}
	return globs
}

func (c checker) isListed(file string) bool { return change.MatchesAny(c.globs(), file) }

// candidates returns the listed files that git tracks here or on the base branch, sorted.
func (c checker) candidates(ctx context.Context) []string {
	globs, layout := c.globs(), sources.Layout(c.Policy.Config)
	files := slices.Collect(maps.Keys(git.TrackedIn(ctx, c.Policy.Config.Root).Files))
	if c.Change.Base.Commit != c.Change.Ancestor.Commit {
		onBase, _ := discover.Glob(c.Change.Base.Files, globs) // the configuration has valid globs
		files = append(files, onBase...)
	}
	files = slices.DeleteFunc(files, func(file string) bool {
		return !change.MatchesAny(globs, file) || layout.Excludes(file) || c.inOtherProject(file)
	})
	slices.Sort(files)
	return slices.Compact(files)
}

// inOtherProject reports whether a folder above the file, and not above this configuration, has a configuration.
func (c checker) inOtherProject(file string) bool {
	for folder := path.Dir(file); folder != "." && !change.IsBelow(c.Policy.Config.File, folder); folder = path.Dir(folder) {
		exists := func(name string) bool { return change.Exists(c.Change.Head.Files, path.Join(folder, name)) }
		if slices.ContainsFunc(discover.ConfigNames(), exists) {
			return true
		}
	}
	return false
}

// open returns nil unless the file is a bundle with a subject of this repository or of an upstream submodule.
func (c checker) open(file string) (*envelope.Files, error) {
	data, err := bundlefile.Find(confined.Dir(c.Policy.Config.Root), file)
	if errors.Is(err, fs.ErrNotExist) { // the base branch may have added the file
		data, err = bundlefile.Find(c.Change.Head.Files, file)
	}
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if data == nil || err != nil {
		return nil, err
	}
	bundle, err := envelope.FromBundle(data)
	if err != nil {
		return nil, err
	}
	isOurs := func(subject string) bool {
		place, err := fs.Stat(confined.Dir(c.Policy.Config.Root), c.catalog.Upstream[subject])
		inSubmodule := err == nil && place.IsDir()
		return inSubmodule || c.Registries.Has(subject) || slices.Contains(c.Registries.Touched, subject)
	}
	if !slices.ContainsFunc(bundle.Subjects(), isOurs) {
		return nil, nil
	}
	return bundle, nil
}

// isBehind reports whether the base branch has written a file since the change started.
func (c checker) isBehind(file string) bool {
	then, _ := fs.ReadFile(c.Change.Ancestor.Files, file) // a missing file is empty
	now, _ := fs.ReadFile(c.Change.Base.Files, file)
	return !bytes.Equal(then, now)
}
