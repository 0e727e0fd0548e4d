package coverage

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"strings"

	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// classifyLink finds a changed symbolic link that leads to schemas which are not
// checked under their own path.
func (c *classifier) classifyLink(link string) (g check.Gap, isGap bool) {
	g = check.Gap{Family: "compat", Cause: "it is a symbolic link, and the schemas behind it are not compared", Remedy: "replace the link with the files"}
	target, inside := discover.LinkTarget(c.Change.Head.Files, link)
	if !inside {
		return g, c.inScope(link) && discover.SchemaEnding(link) != ""
	}
	_ = fs.WalkDir(c.Change.Head.Files, target, func(file string, d fs.DirEntry, err error) error {
		if role, _ := c.Registries.Head.Role(file); err == nil && !d.IsDir() && role != dir.Member && role != dir.Copy && c.exclusion(file) == "" {
			alias := link + strings.TrimPrefix(file, target)
			_, claimed := c.Registries.Head.SubjectOf(alias)
			isSubject := claimed && !discover.IsDocumentation(file)
			isSchema := c.inScope(link) && discover.SchemaEnding(alias) != ""
			isGap = isGap || isSubject || isSchema
		}
		return nil
	})
	return g, isGap
}

// classifySubmodule finds a moved submodule that holds a schema, or may hold one
// because it is not checked out.
func (c *classifier) classifySubmodule(ctx context.Context, folder string) (g check.Gap, isGap bool) {
	if _, err := fs.Lstat(c.Change.Head.Files, folder); err != nil && !c.Change.Staged {
		return g, false // removed
	}
	files := os.DirFS(c.Policy.Config.Root) // neither commits nor the index list its files
	if entries, _ := fs.ReadDir(files, folder); len(entries) == 0 {
		return check.Gap{Family: "compat", Cause: "the submodule moved and is not checked out, so it may hold changed schemas", Remedy: "run git submodule update --init"}, c.inScope(folder)
	}
	g = check.Gap{Family: "compat", Remedy: "run evctl check in the submodule's own repository"}
	_ = fs.WalkDir(files, folder, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || discover.IsDocumentation(file) {
			return nil
		}
		_, claimed := c.Registries.Head.SubjectOf(file)
		searched := c.inScope(file) && discover.ForeignFolder(file) == ""
		used := claimed || c.isReferenced(ctx, file)
		if used || searched && discover.IsCandidate(files, file) {
			g.Cause = fmt.Sprintf("the submodule moved, and its schemas, such as %s, are not compared", file)
			isGap = true
			return fs.SkipAll
		}
		return nil
	})
	return g, isGap
}
