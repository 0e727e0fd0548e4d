package git

import (
	"context"
	"path"
	"slices"
	"time"
)

// A Revision is a file as one commit left it.
type Revision struct {
	Commit string
	Path   string // at that commit
	Blob   string // object id of the contents, for Blob
	Time   time.Time
	Author string // the name, through .mailmap
}

func (c commit) revision(file, blob string) Revision {
	return Revision{Commit: c.Commit, Path: file, Blob: blob, Time: c.time, Author: c.author}
}

// Revisions returns the revisions of a file through its moves, oldest first. In a history since
// a ref, the first revision is the file as of that ref. Where a shallow clone cuts the history
// off, the error is an *Error about FullHistory, unless the repository is [Tolerant].
func (h History) Revisions(ctx context.Context, file string) ([]Revision, error) {
	edits, err := h.edits(ctx, []string{file}, nil)
	if err != nil {
		return nil, failure("read the history of "+file, err)
	}
	edits = slices.DeleteFunc(edits, func(edit loggedEdit) bool { return edit.Path != path.Clean(file) })
	slices.Reverse(edits)
	revisions, err := h.revisionsBefore(ctx, file, edits)
	if err != nil {
		return nil, err
	}
	for _, edit := range edits {
		if edit.kind != Deleted {
			revisions = append(revisions, h.log.at(edit.position).revision(file, edit.New))
		}
	}
	return h.repo.withoutMissing(revisions), nil
}

// revisionsBefore returns the revisions that precede the edits of a file, which are oldest first.
func (h History) revisionsBefore(ctx context.Context, file string, edits []loggedEdit) ([]Revision, error) {
	if len(edits) == 0 || edits[0].kind != Added {
		return h.revisionAtStop(ctx, file)
	}
	adding := edits[0].Step
	if h.repo.cutAt(adding.Commit) && !h.repo.tolerateGap() {
		return nil, &Error{FullHistory, "the shallow clone does not hold the whole history of " + file, unshallowHint}
	}
	source, err := h.repo.movedFrom(ctx, adding, file)
	if err != nil {
		return nil, failure("look for renames in "+adding.Commit, err)
	}
	if source == "" {
		return h.revisionAtStop(ctx, file)
	}
	if err := h.Preload(ctx, []string{PlaceOf(source)}); err != nil { // files tend to move together
		return nil, err
	}
	return h.Before(adding).Revisions(ctx, source)
}

// movedFrom returns the path that a commit moved to a file, or "". It leaves a rewritten file to the
// caller, who can tell a schema from a sample of the same name.
func (r *Repo) movedFrom(ctx context.Context, step Step, file string) (string, error) {
	if step.Parent == "" {
		return "", nil
	}
	edits, err := r.edits.compare(ctx, step)
	if err != nil {
		return "", err
	}
	if !slices.ContainsFunc(edits[0], func(edit Edit) bool { return edit.kind == Deleted }) {
		return "", nil
	}
	edits, err = r.moves.compare(ctx, step)
	if err != nil && IsPartial(r) && r.tolerateGap() {
		return "", nil
	}
	if err != nil {
		return "", err
	}
	isSimilar := slices.ContainsFunc(edits[0], func(edit Edit) bool { return edit.Path == file && edit.kind == Renamed })
	for from, to := range step.Moves(ctx, r) {
		if isSimilar && to == file {
			return from, nil
		}
	}
	return "", nil
}

// revisionAtStop returns a file as of the commit since which the history counts, if both exist.
func (h History) revisionAtStop(ctx context.Context, file string) ([]Revision, error) {
	if h.log.stop == "" {
		return nil, nil
	}
	blob, err := h.repo.blobAt(h.log.stop, file)
	if err != nil || blob == "" {
		return nil, err
	}
	stop, err := h.stopCommit(ctx)
	if err != nil {
		return nil, failure("read the time of "+h.log.stop, err)
	}
	return []Revision{stop.revision(file, blob)}, nil
}

func (h History) stopCommit(ctx context.Context) (commit, error) {
	h.repo.logMu.Lock()
	defer h.repo.logMu.Unlock()
	if h.log.stopped != nil {
		return *h.log.stopped, nil
	}
	header, err := h.repo.line(ctx, "show", "-s", commitFormat, h.log.stop, "--")
	if err != nil {
		return commit{}, err
	}
	stop, err := parseCommit(header)
	if err == nil {
		h.log.stopped = &stop
	}
	return stop, err
}
