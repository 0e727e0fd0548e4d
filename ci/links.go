package ci

import (
	"context"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// aliases returns the other paths by which symbolic links lead to a file that is not
// a member of the registry.
func (r *run) aliases(s *sides, file string) []string {
	if role, _ := s.current.Role(file); role == dir.Member {
		return nil
	}
	c := r.coverage
	if c.links == nil {
		c.links = map[string]string{}
		links := slices.Collect(maps.Keys(r.scope.changed))
		if tree, ok := r.scope.published.(git.Files); ok {
			links = append(links, tree.Links()...)
		}
		for _, link := range links {
			if target, ok := discover.LinkTarget(r.scope.current, link); ok {
				c.links[link] = target
			}
		}
	}
	var aliases []string
	for link, target := range c.links {
		if rest, ok := strings.CutPrefix(file+"/", target+"/"); ok {
			aliases = append(aliases, path.Join(link, rest))
		}
	}
	slices.Sort(aliases)
	return aliases
}

// classifyLink finds a changed symbolic link that leads to schemas which are not
// checked under their own path.
func (r *run) classifyLink(s *sides, link string) (g gap, isGap bool) {
	g = gap{family: "compat", cause: "it is a symbolic link, and the schemas behind it are not compared", remedy: "replace the link with the files"}
	target, inside := discover.LinkTarget(r.scope.current, link)
	if !inside {
		return g, r.inScope(link) && discover.SchemaEnding(link) != ""
	}
	_ = fs.WalkDir(r.scope.current, target, func(file string, d fs.DirEntry, err error) error {
		if role, _ := s.current.Role(file); err == nil && !d.IsDir() && role != dir.Member && role != dir.Copy && r.exclusion(s, file) == "" {
			alias := link + strings.TrimPrefix(file, target)
			_, claimed := s.current.SubjectOf(alias)
			isGap = isGap || claimed && !discover.IsDocumentation(file) || r.inScope(link) && discover.SchemaEnding(alias) != ""
		}
		return nil
	})
	return g, isGap
}

// classifySubmodule finds a moved submodule that holds a schema, or may hold one
// because it is not checked out.
func (r *run) classifySubmodule(ctx context.Context, s *sides, folder string) (g gap, isGap bool) {
	if _, err := fs.Lstat(r.scope.current, folder); err != nil && !r.options.Staged {
		return g, false // removed
	}
	files := os.DirFS(r.config.Root) // neither commits nor the index list its files
	if entries, _ := fs.ReadDir(files, folder); len(entries) == 0 {
		return gap{family: "compat", cause: "the submodule moved and is not checked out, so it may hold changed schemas", remedy: "run git submodule update --init"}, r.inScope(folder)
	}
	g = gap{family: "compat", remedy: "run evctl check in the submodule's own repository"}
	_ = fs.WalkDir(files, folder, func(file string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || discover.IsDocumentation(file) {
			return nil
		}
		_, claimed := s.current.SubjectOf(file)
		if claimed || r.isReferenced(ctx, s, file) || r.inScope(file) && discover.ForeignFolder(file) == "" && discover.IsCandidate(files, file) {
			g.cause, isGap = fmt.Sprintf("the submodule moved, and its schemas, such as %s, are not compared", file), true
			return fs.SkipAll
		}
		return nil
	})
	return g, isGap
}
