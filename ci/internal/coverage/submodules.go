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
	"github.com/evctl/evctl/internal/git"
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
	files := confined.Dir(c.Policy.Config.Root) // neither commits nor the index list its files
	if slices.Contains(c.Policy.Config.Upstream, folder) {
		const cause, remedy = "the update edits a file that this repository's schemas refer to, and these are not compared", "review that edit, and file an exception"
		return check.Gap{Family: "compat", At: evctl.Position{File: folder}, Cause: cause, Remedy: remedy}, c.usesFileIn(ctx, files, folder)
	}
	if entries, _ := fs.ReadDir(files, folder); len(entries) == 0 {
		if way := cmp.Or(pathInto(c.Registries.Layout, folder), c.referenceInto(ctx, folder)); way != "" {
			cause := fmt.Sprintf("the submodule moved and is not checked out, and %s may lead into it", way)
			return check.Gap{Family: "compat", Cause: cause, Remedy: "run git submodule update --init " + folder, NoExclude: true}, true
		}
	} else if c.usesFileIn(ctx, files, folder) {
		return check.Gap{Family: "compat", Cause: "the submodule moved, and its schemas are not compared", Remedy: "check them in their own repository, and list " + folder + " under upstream in evctl.yaml", NoExclude: true}, true
	}
	if c.inScope(folder) {
		c.out.Notef("the submodule %s moved and is not checked: no configured path or reference leads into it", folder)
	}
	return g, false
}

// usesFileIn reports whether a checked-out submodule holds a subject, or a file that a subject refers to.
// Of an upstream submodule, only the files that the update edits count.
func (c *classifier) usesFileIn(ctx context.Context, files fs.FS, folder string) bool {
	var held []string
	resolve.WalkFiles(files, folder, func(file string) {
		if !discover.IsDocumentation(file) {
			held = append(held, file)
		}
	})
	if before, ok := c.Change.Ancestor.Files.(git.Files); ok && slices.Contains(c.Policy.Config.Upstream, folder) {
		if edited, err := before.EditedIn(ctx, folder); err == nil {
			held = edited
		}
	}
	workTree, err := dir.Open(sources.WorkTree(ctx, c.Policy.Config), c.Registries.Layout)
	if err != nil {
		return true
	}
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
func (c *classifier) referenceInto(ctx context.Context, folder string) string {
	workTree, err := dir.Open(sources.WorkTree(ctx, c.Policy.Config), c.Registries.Layout)
	if err != nil {
		return "a reference"
	}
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
