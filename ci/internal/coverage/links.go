package coverage

import (
	"io/fs"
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
