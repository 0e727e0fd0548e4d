package change

import (
	"bytes"
	"cmp"
	"context"
	"io/fs"
	"maps"
	"slices"

	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/schemafile"
)

// merge adds to Head what the base branch has changed since the ancestor, and returns the edits
// as they are after the merge. A file that both sides changed stays as the change has it, except
// for schemas and evctl's own files: these are merged line by line, also if one side moved them.
func (c *Change) merge(ctx context.Context, base, ancestor *git.Tree, edits []git.Change) ([]git.Change, error) {
	merged := NewOverlay(c.Head.Files, c.Base.Files)
	if err := takeUnedited(merged, base, ancestor, edits); err != nil {
		return nil, err
	}
	var err error
	if c.baseMoves, err = c.movesOfBase(ctx, edits); err != nil {
		return nil, err
	}
	edits = slices.Clone(edits)
	for i, e := range edits {
		if !isMergedByLine(e.Path) {
			continue
		}
		own := discover.ReadText(c.Head.Files, e.Path)
		origin := cmp.Or(e.Old, e.Path)
		target, onBase := e.Path, origin
		if !Exists(c.Base.Files, origin) {
			onBase = e.Path // both sides may have made the same move
		}
		if moved := c.baseMoves[origin]; moved != "" && e.Kind == git.Modified {
			target, onBase = moved, moved
			edits[i].Path = moved
			merged.Take(origin)
			merged.texts[target] = own
		}
		old := discover.ReadText(c.Ancestor.Files, origin)
		published := discover.ReadText(c.Base.Files, onBase)
		if own == nil || published == nil || bytes.Equal(old, published) {
			continue
		}
		text, err := git.MergeText(ctx, c.Repo, own, old, published)
		if err != nil {
			return nil, err
		}
		if text == nil {
			c.Conflicts = append(c.Conflicts, e.Path)
			continue
		}
		merged.texts[target] = text
	}
	if len(merged.takes)+len(merged.texts) > 0 {
		c.Head.Files = merged
	}
	return edits, nil
}

func isMergedByLine(file string) bool {
	_, isSchema := schemafile.FormatOf(file)
	return isSchema || discover.OwnName(file) != ""
}

// takeUnedited takes the files that only the base branch has added, changed or deleted.
// A submodule stays as it is if the clone lacks the base branch's commit of it.
func takeUnedited(merged *Overlay, base, ancestor *git.Tree, edits []git.Change) error {
	edited := map[string]bool{}
	for _, e := range edits {
		edited[e.Path], edited[e.Old] = true, true
	}
	for _, side := range []struct{ from, to *git.Tree }{{base, ancestor}, {ancestor, base}} {
		err := fs.WalkDir(side.from, ".", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || edited[name] {
				return err
			}
			blob, _ := side.from.Blob(name)
			if other, ok := side.to.Blob(name); (!ok || other != blob) && discover.AbsentSubmodule(base, name) == nil {
				merged.Take(name)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// movesOfBase returns the files that the base branch has moved to a path which the change lacks.
// It asks git only if the base branch lacks an edited file, since finding moves is slow.
func (c *Change) movesOfBase(ctx context.Context, edits []git.Change) (map[string]string, error) {
	isGone := func(e git.Change) bool {
		return e.Kind == git.Modified && isMergedByLine(e.Path) && !Exists(c.Base.Files, e.Path)
	}
	if !slices.ContainsFunc(edits, isGone) {
		return nil, nil
	}
	baseEdits, err := git.Between(ctx, c.Repo, c.Ancestor.Commit, c.Base.Commit)
	moves := git.MovesOf(baseEdits)
	maps.DeleteFunc(moves, func(_, to string) bool { return Exists(c.Head.Files, to) })
	return moves, err
}
