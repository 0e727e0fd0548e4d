package policy

import (
	"io/fs"
	"path"
	"slices"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
)

// lintExcludeDirection refuses a new glob that hides a source of the base branch or of the change.
func lintExcludeDirection(c *change.Change, was, is []string) (out []loosening) {
	before := config.Lint{Exclude: was}
	isLinted := func(file string) bool {
		isSource := path.Ext(file) == ".go" || codefacts.OtherLanguage(file) != ""
		return isSource && !before.Excludes(file)
	}
	for _, glob := range is {
		if slices.Contains(was, glob) {
			continue
		}
		hidesSource := func(side fs.FS) bool {
			files, _ := discover.Glob(side, []string{glob, path.Join(glob, "**")})
			return slices.ContainsFunc(files, isLinted)
		}
		hides := hidesSource(c.Base.Files) || hidesSource(c.Unignored)
		out = append(out, loosenedIf(hides, "without "+glob, "with "+glob)...)
	}
	return out
}

// AddsLintExclusion reports whether lint.exclude has a glob that the base branch lacks.
// Such a glob is not yet in effect, so the waivers of the code below it are still needed.
func (p *Policy) AddsLintExclusion() bool {
	isNew := func(glob string) bool { return !slices.Contains(p.Base.Lint.Exclude, glob) }
	return p.Base != nil && slices.ContainsFunc(p.Config.Lint.Exclude, isNew)
}
