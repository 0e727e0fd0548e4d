package config

import (
	"path"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"
)

// Excludes reports whether lint.exclude covers a file or a folder.
func (l Lint) Excludes(name string) bool { return covers(l.Exclude, name) }

// covers reports whether a glob matches a name, or a folder above the name.
func covers(globs []string, name string) bool {
	return slices.ContainsFunc(globs, func(glob string) bool {
		return doublestar.MatchUnvalidated(path.Clean(glob), name) || doublestar.MatchUnvalidated(path.Join(glob, "**"), name)
	})
}

func (c *Config) checkLintExclude() error {
	for i, glob := range c.Lint.Exclude {
		at := []any{"lint", "exclude", i}
		if glob == "" || !doublestar.ValidatePattern(glob) {
			return c.errorAt(at, "%q is not a valid glob", glob)
		}
		if folder, isPattern := strings.CutSuffix(glob, "/..."); isPattern {
			return c.errorAt(at, "%q is a pattern of Go packages: write the folder, %q", glob, path.Clean(folder))
		}
	}
	return nil
}
