// Package coverage finds the files that a check should have looked at and did not. For a changed
// file, each such gap becomes a finding that only an exception can waive.
package coverage

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// A classifier decides for each file whether it was checked, is no contract, is excluded, or is a gap.
type classifier struct {
	*check.Input
	out *check.Result

	head       *discover.Finder
	aside      []string        // notes on the changed files that the search skips
	referenced map[string]bool // files that the checked subjects refer to; made when needed
}

// Files completes the gaps with the files that no family has claimed. It drops the gaps and
// findings of files that cannot be checked and are excluded.
func Files(ctx context.Context, in *check.Input, out *check.Result) {
	for _, f := range out.Findings {
		unreadable := f.Rule == contractrules.Invalid.ID || f.Rule == registryrules.UnreadableFile.ID
		if unreadable && in.Change.Paths[f.Position.File] {
			out.Gaps = append(out.Gaps, check.Gap{File: f.Position.File, Family: finding.BlockedFamily(f), Cause: f.Message})
		}
	}
	c := &classifier{Input: in, out: out, head: discover.NewFinder(in.Change.Head.Files)}
	c.head.Root = in.Policy.Config.Dir()
	c.classifyFiles(ctx)
	c.noteOpaque(ctx)
	for _, file := range in.Change.Conflicts {
		out.Notef("%s conflicts with %s, whose later edits therefore count as undone; resolve the conflict first", file, in.Change.Ref)
	}
	out.Findings = append(out.Findings, c.changedPins()...)

	excluded := func(g check.Gap) bool {
		return g.Family == "compat" && g.At.File == "" && in.Registries.Layout.Excludes(g.File)
	}
	for _, g := range out.Gaps {
		if excluded(g) {
			out.Findings = slices.DeleteFunc(out.Findings, g.ExplainedBy)
		}
	}
	out.Gaps = slices.DeleteFunc(out.Gaps, excluded)
	if in.Scope.Has(check.Paths) {
		out.Gaps = slices.Concat(out.Gaps, c.unmatchedPaths(), c.checkQuarantine())
	}
}

// classifyFiles classifies the changed files, and with --all every file.
func (c *classifier) classifyFiles(ctx context.Context) {
	files := maps.Clone(c.Change.Paths)
	if c.Scope.All {
		_ = fs.WalkDir(c.Change.Compared(), c.Policy.Config.Dir(), func(file string, d fs.DirEntry, err error) error {
			switch {
			case err != nil:
			case d.IsDir() && (d.Name() == ".git" || d.Name() == "node_modules"):
				return fs.SkipDir
			case !d.IsDir():
				files[file] = c.Change.Paths[file]
			}
			return nil
		})
	}
	var excluded []string
	for _, file := range slices.Sorted(maps.Keys(files)) {
		g, isGap := c.classify(ctx, file)
		if !isGap {
			continue
		}
		if why := c.exclusion(file); why == "" || g.At.File != "" {
			g.File, g.Unchanged = file, !files[file]
			c.out.Gaps = append(c.out.Gaps, g)
		} else if files[file] {
			excluded = append(excluded, fmt.Sprintf("%s (%s)", file, why))
		}
	}
	c.out.Notes = append(c.out.Notes, text.Shorten(c.aside, "changed files that are not searched")...)
	if n := len(excluded); n > 1 {
		c.out.Notef("excluded: %s and %s", excluded[0], text.Count(n-1, "more changed file", "more changed files"))
	} else if n == 1 {
		c.out.Notes = append(c.out.Notes, "excluded: "+excluded[0])
	}
}

// Messages records the parts of AsyncAPI and EventBridge documents that yield no schema.
func Messages(in *check.Input, out *check.Result) {
	if in.Registries.Ancestor == nil {
		return
	}
	for _, f := range in.Registries.Head.Unchecked(in.Registries.Ancestor, func(file string) bool { return in.Scope.All || in.Change.Paths[file] }) {
		if !in.Scope.All {
			out.SchemaChanged()
		}
		out.Gaps = append(out.Gaps, check.Gap{
			File: f.Key, At: f.Position, Family: "compat", Subject: f.Subject, Cause: f.Message, Remedy: f.Remedy, Unchanged: f.Severity < evctl.Error,
			Dangling: f.Rule == registryrules.RefUnresolved.ID,
		})
	}
}
