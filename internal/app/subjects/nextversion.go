package subjects

import (
	"context"
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/registry/dir"
)

// writeNextVersion writes the next version of an existing subject, if the subject's type has changed.
// An unmerged version is revised instead, so that a pull request adds only one.
func writeNextVersion(ctx context.Context, cfg *config.Config, existing *dir.Registry, subject string, t sourceType) (c Created, err error) {
	const byHand = "write the next version by hand; evctl lint says what that version needs"
	if !t.hasDirective { // a mistyped name must not replace the schema of another event
		return c, usage.Errorf("choose another name; or, to write that subject's next version, put //evctl:event "+subject+" above the type",
			"subject %s already exists, and %s is not marked as its type", subject, t.name)
	}
	newest, err := existing.Get(ctx, evctl.SchemaRef{Subject: subject})
	if err != nil {
		return c, usage.Wrap(err, "evctl check --all shows what is wrong with the subject")
	}
	revision, err := payloads.New(&sources.Catalog{Registry: existing}, cfg.Semantics.Evctl()).NextSchema(t.payload, newest)
	if err != nil {
		return c, usage.Errorf(byHand, "%s cannot be updated: %v", newest.File, err)
	}
	if revision.Text == nil {
		return Created{Notes: []string{fmt.Sprintf("nothing was written: %s already fits %s", newest.File, t.name)}}, nil
	}
	next := edit{file: newest.File, text: string(revision.Text)}
	isDraft := !existing.InPlace(subject) && isUnmerged(ctx, cfg.Root, newest.File)
	if !existing.InPlace(subject) && !isDraft {
		if next.file = fileAfter(sources.Layout(cfg), confined.Dir(cfg.Root), newest.File); next.file == "" {
			return c, usage.Errorf(byHand, "found no free file name for the version after %s", newest.File)
		}
	}
	if err := next.write(cfg.Root); err != nil {
		return c, err
	}
	c = Created{Files: []string{next.file}, Notes: openNotes(revision.Open)}
	for _, property := range revision.Removed {
		c.Notes = append(c.Notes, fmt.Sprintf("removed: %s, which %s does not write", property, t.name))
	}
	if t.payload.Version > 0 && (!isDraft || t.payload.Version != newest.Version) {
		c.Notes = append(c.Notes, fmt.Sprintf("//evctl:event above %s names version %d; name the new version there", t.name, t.payload.Version))
	}
	if isDraft {
		c.Notes = append(c.Notes, fmt.Sprintf("revised: %s, which the base branch does not have yet", next.file))
	}
	if next.file == newest.File {
		c.Notes = append(c.Notes, droppedNotes(newest, revision.Text)...)
	} else {
		c.Notes = append(c.Notes, fmt.Sprintf("if %s is not merged yet, move %s over it: both would count as versions", newest.File, next.file))
	}
	c.Notes = append(c.Notes, "evctl check says whether the new version breaks anyone")
	return c, nil
}

// isUnmerged reports whether the current change is known to add a file. In doubt, the file counts as merged.
func isUnmerged(ctx context.Context, root, file string) bool {
	repo, err := git.Open(ctx, root, git.Offline)
	if err != nil {
		return false
	}
	defer repo.Close()
	base, err := repo.BaseRef(ctx)
	if err != nil {
		return false
	}
	if base.OnIt {
		base.Commit = "HEAD"
	}
	tips := []string{base.Commit}
	if local, err := repo.Resolve(ctx, "refs/heads/"+base.Branch); err == nil { // may have a merge that is not pushed yet
		tips = append(tips, local)
	}
	for _, tip := range tips {
		if tree, err := repo.Tree(ctx, tip); err != nil || exists(tree, file) {
			return false
		}
	}
	ancestor, err := repo.MergeBase(ctx, base.Commit)
	if err != nil {
		return false
	}
	changes, err := repo.Changed(ctx, ancestor, false)
	mayBeMoved := slices.ContainsFunc(changes, func(c git.Change) bool { // git sees no move to an untracked file
		return c.Kind == git.Deleted && path.Ext(c.Path) == path.Ext(file)
	})
	return err == nil && !mayBeMoved && slices.Contains(changes, git.Change{Kind: git.Added, Path: file})
}

// droppedNotes quotes the members that an overwritten schema loses, because no commit may hold them.
func droppedNotes(old *evctl.Schema, revised []byte) (notes []string) {
	before, _ := jsondoc.Parse(old.File, old.Text) // NextSchema has read both texts
	after, _ := jsondoc.Parse(old.File, revised)
	var visit func(node *jsondoc.Node, pointer string)
	visit = func(node *jsondoc.Node, pointer string) {
		if _, isKept := after.Root.At(pointer); !isKept {
			text := strings.Join(strings.Fields(before.Source(node)), " ")
			notes = append(notes, fmt.Sprintf("dropped: %s, which was %s", pointer, text))
			return
		}
		for _, member := range node.Members {
			visit(member.Value, pointer+"/"+jsondoc.EscapePointer(member.Name))
		}
		for i, branch := range node.ItemsOf("anyOf") {
			visit(branch, fmt.Sprintf("%s/anyOf/%d", pointer, i))
		}
	}
	visit(before.Root, "")
	return notes
}

var digits = regexp.MustCompile(`[0-9]+`)

// fileAfter returns the file of the next version, or "". It increments the last number in the path
// that is no part of the subject's name: v1/s3.json becomes v2/s3.json.
func fileAfter(layout dir.Layout, disk fs.FS, file string) string {
	for _, span := range slices.Backward(digits.FindAllStringIndex(file, -1)) {
		start, end := span[0], span[1]
		number, err := strconv.Atoi(file[start:end])
		next := fmt.Sprintf("%s%0*d%s", file[:start], end-start, number+1, file[end:])
		if err == nil && !exists(disk, next) && subjectAt(layout, next) == subjectAt(layout, file) {
			return next
		}
	}
	return ""
}
