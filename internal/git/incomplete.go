package git

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
)

// gaps records what was asked of a shallow or partial clone, and was not there.
type gaps struct {
	tolerated bool
	found     atomic.Bool
	hidden    map[string]bool // paths; see hideUnfetchedFiles
	// present is every object of a tolerant partial clone, once one was missing: git ends at each
	// object that it may not fetch, and is slow to restart. Repo.mu guards the map.
	present map[string]bool
}

// Tolerant is Offline, and shortens the history of a file to the revisions that the clone has.
// Version numbers are unreliable once [HasGaps] is true.
func Tolerant(r *Repo) {
	Offline(r)
	r.gaps.tolerated = true
}

// IsPartial reports whether the clone was made with a filter, such as blob:none.
func IsPartial(r *Repo) bool {
	packs, _ := os.ReadDir(filepath.Join(r.commonDir, "objects", "pack"))
	return slices.ContainsFunc(packs, func(pack os.DirEntry) bool { return strings.HasSuffix(pack.Name(), ".promisor") })
}

// IsSparse reports whether the work tree is a sparse checkout.
func IsSparse(ctx context.Context, r *Repo) bool {
	value, _ := r.line(ctx, "config", "--bool", "core.sparseCheckout") // git fails if the key is unset
	return value == "true"
}

// SkippedFiles returns the tracked files, and the names of those that a sparse checkout leaves out.
func SkippedFiles(ctx context.Context, r *Repo) (all Files, skipped []string, _ error) {
	if _, err := os.Stat(filepath.Join(r.gitDir, "info", "sparse-checkout")); err != nil || !IsSparse(ctx, r) {
		return all, nil, nil
	}
	out, err := r.run(ctx, "ls-files", "-t", "-z")
	if err != nil {
		return all, nil, failure("list staged files", err)
	}
	for line := range strings.SplitSeq(string(out), "\x00") {
		if file, ok := strings.CutPrefix(line, "S "); ok {
			skipped = append(skipped, file)
		}
	}
	if all.Tree, err = r.Index(ctx); err != nil { // the index holds a conflict
		all.Tree, err = r.Tree(ctx, "HEAD")
	}
	return all, skipped, err
}

// HasGaps reports whether a tolerant repository has lacked a commit or an object so far.
func HasGaps(r *Repo) bool { return r.gaps.tolerated && r.gaps.found.Load() }

// HidesFiles reports whether trees leave out files that the clone has never fetched.
func HidesFiles(r *Repo) bool { return len(r.gaps.hidden) > 0 }

// hideUnfetchedFiles finds the files outside the sparse checkout of a tolerant partial clone.
// Every tree leaves them out, so they count as neither changed nor unreadable.
func (r *Repo) hideUnfetchedFiles(ctx context.Context) error {
	if !r.gaps.tolerated || !IsPartial(r) || !IsSparse(ctx, r) {
		return nil
	}
	index, err := r.Index(ctx)
	if err != nil {
		return err
	}
	r.gaps.present = r.listObjects()
	r.gaps.hidden = map[string]bool{}
	for _, f := range index.files {
		if r.gaps.isAbsent(f.id) {
			r.gaps.hidden[f.path] = true
		}
	}
	return nil
}

// CanCompare reports whether the clone has both sides of every file that differs between two commits.
func CanCompare(ctx context.Context, r *Repo, step Step) bool {
	if step.Commit == step.Parent || !IsPartial(r) {
		return true
	}
	edits, err := r.edits.compare(ctx, step)
	return err == nil && !slices.ContainsFunc(edits[0], func(e Edit) bool {
		return isRegular(e.oldMode) && r.lacks(e.Old) || isRegular(e.newMode) && r.lacks(e.New)
	})
}

func (r *Repo) lacks(id string) bool {
	_, _, err := r.blob(id)
	return err != nil
}

// tolerateGap records a gap, and reports whether the caller may go on.
func (r *Repo) tolerateGap() bool {
	r.gaps.found.Store(true)
	return r.gaps.tolerated
}

// withoutMissing drops the revisions that a tolerant clone cannot read, except the newest.
func (r *Repo) withoutMissing(revisions []Revision) []Revision {
	if !r.gaps.tolerated || len(revisions) == 0 || !IsPartial(r) {
		return revisions
	}
	newest := revisions[len(revisions)-1]
	return slices.DeleteFunc(revisions, func(v Revision) bool { return v != newest && r.lacks(v.Blob) })
}

// isAbsent reports whether an object is known to be missing. id may also be an expression such as COMMIT^{tree}.
func (g *gaps) isAbsent(id string) bool {
	return g.present != nil && !g.present[id] && !strings.ContainsAny(id, "^:")
}

// missingObject records that an object is missing, and returns the error. The caller holds r.mu.
func (r *Repo) missingObject(id string) error {
	if IsPartial(r) && r.tolerateGap() && r.gaps.present == nil {
		r.gaps.present = r.listObjects()
	}
	return &Error{Object, "object " + id + " is not in this clone", refetchHint}
}

// listObjects returns nil if git fails.
func (r *Repo) listObjects() map[string]bool {
	out, err := r.run(r.ctx, "cat-file", "--batch-all-objects", "--unordered", "--batch-check=%(objectname)")
	if err != nil {
		return nil
	}
	ids := map[string]bool{}
	for id := range strings.FieldsSeq(string(out)) {
		ids[id] = true
	}
	return ids
}
