package coverage

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
	"github.com/evctl/evctl/registry/dir"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// classifySubmodule finds a moved submodule that a configured path or a reference leads into.
// Any other gets a note.
func (c *classifier) classifySubmodule(ctx context.Context, folder string) (g check.Gap, isGap bool) {
	if _, err := fs.Lstat(c.Change.Head.Files, folder); err != nil && !c.Change.Staged {
		return g, false // removed
	}
	workTree, err := dir.Open(sources.WorkTree(ctx, c.Policy.Config), c.Registries.Layout)
	if err != nil {
		return check.Gap{Family: "compat", At: evctl.Position{File: folder}, Cause: err.Error(), Remedy: "run evctl config verify"}, true
	}
	files := confined.Dir(c.Policy.Config.Root) // commits and the index may not list its files
	if slices.Contains(c.Policy.Config.Upstream, folder) {
		lacks := func(place string) bool {
			return cmp.Or(discover.AbsentSubmodule(c.Change.Base.Files, place+"/"), discover.AbsentSubmodule(c.Change.Ancestor.Files, place+"/")) != nil
		}
		const cause = "the submodule lacks its commit from before the change, so the schemas that refer to it are not compared"
		g = check.Gap{Family: "compat", At: evctl.Position{File: folder}, Cause: cause, Remedy: "run git -C " + sources.ShellWord(folder) + " fetch origin; if that commit is lost, file an exception"}
		return g, (lacks(folder) || slices.ContainsFunc(c.Policy.Approval.Upstream, lacks)) && usesFileIn(ctx, workTree, files, folder)
	}
	if entries, _ := fs.ReadDir(files, folder); len(entries) == 0 {
		if way := cmp.Or(pathInto(c.Registries.Layout, folder), c.referenceInto(ctx, workTree, folder)); way != "" {
			cause := fmt.Sprintf("the submodule moved and is not checked out, and %s may lead into it", way)
			return check.Gap{Family: "compat", Cause: cause, Remedy: "run git submodule update --init " + folder, NoExclude: true}, true
		}
	} else if usesFileIn(ctx, workTree, files, folder) {
		return check.Gap{Family: "compat", Cause: "the submodule moved, and its schemas are not compared", Remedy: "check them in their own repository, and list " + folder + " under upstream in evctl.yaml", NoExclude: true}, true
	}
	if c.inScope(folder) {
		c.out.Notef("the submodule %s moved and is not checked: no configured path or reference leads into it", folder)
	}
	return g, false
}

// usesFileIn reports whether a checked-out submodule holds a subject, or a file that a subject refers to.
func usesFileIn(ctx context.Context, workTree *dir.Registry, files fs.FS, folder string) bool {
	var held []string
	resolve.WalkFiles(files, folder, func(file string) {
		if !discover.IsDocumentation(file) {
			held = append(held, file)
		}
	})
	dependents, err := workTree.Dependents(ctx, held...)
	return err != nil || len(dependents) > 0 || slices.ContainsFunc(held, func(file string) bool {
		_, claimed := workTree.SubjectOf(file)
		return claimed
	})
}

// pathInto describes a configured path or origin that leads into a folder, or returns "".
// A glob that searches the whole repository does not count.
func pathInto(layout dir.Layout, folder string) string {
	places := slices.Concat(layout.ImportRoots, layout.External)
	if layout.Dir != "" {
		places = append(places, path.Join(layout.Dir, layout.Name, "**"))
	}
	for _, p := range layout.Patterns {
		places = append(places, p.Path)
	}
	for _, place := range places {
		fixed := place[:strings.IndexAny(place+"*", "*{")]
		searchesBelow := fixed != "" && (strings.Contains(place[len(fixed):], "/") || strings.HasSuffix(place, "**"))
		if strings.HasPrefix(place+"/", folder+"/") || searchesBelow && strings.HasPrefix(folder, fixed) {
			return fmt.Sprintf("the path %q", place)
		}
	}
	return ""
}

// referenceInto describes a reference that may lead into a submodule whose files are unknown, or
// returns "". A $ref has to name the folder. An import or an Avro name could be anywhere.
func (c *classifier) referenceInto(ctx context.Context, workTree *dir.Registry, folder string) string {
	findings, _ := workTree.Findings(ctx) // only a history can fail
	for _, f := range append(findings, workTree.Unchecked(nil, nil)...) {
		isUnresolved := f.Rule == registryrules.RefUnresolved.ID
		if isUnresolved && !strings.HasSuffix(f.Path, "/$ref") {
			return fmt.Sprintf("%q, which external in evctl.yaml does not list,", f.Key)
		}
		isUnread := isUnresolved || f.Rule == registryrules.NotChecked.ID
		if isUnread && bytes.Contains(discover.Read(c.Change.Head.Files, f.Position.File), []byte(path.Base(folder)+"/")) {
			return "a reference in " + f.Position.File
		}
	}
	return ""
}
