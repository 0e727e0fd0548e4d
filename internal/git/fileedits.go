package git

import "context"

// A FileEdit is a commit's change of one file.
type FileEdit struct {
	Commit, Parent string // Parent is empty if the clone has none
	Path           string
	Blob           string // empty if the commit leaves no file at Path
	Before         string // the blob in the parent; empty if the file is added
	Added, Link    bool
}

func newFileEdit(step Step, edit Edit) FileEdit {
	if edit.newMode == submodule {
		edit.New = ""
	}
	return FileEdit{
		Commit: step.Commit,
		Parent: step.Parent,
		Path:   edit.Path,
		Blob:   edit.New,
		Before: edit.Old,
		Added:  edit.kind == Added,
		Link:   edit.newMode == symlink,
	}
}

// FileEdits returns the changes on the first-parent history of tip, newest first, of the files
// at the paths and of the files with one of the names in any folder.
func FileEdits(ctx context.Context, r *Repo, tip string, names, paths []string) ([]FileEdit, error) {
	history, err := HistoryOf(ctx, r, tip, "")
	if err != nil {
		return nil, err
	}
	edits, err := history.edits(ctx, paths, names)
	if err != nil {
		return nil, failure("list the changes of files", err)
	}
	var found []FileEdit
	for _, edit := range edits {
		found = append(found, newFileEdit(history.log.at(edit.position).Step, *edit.Edit))
	}
	return found, nil
}

// CommitEdits returns all changes of a commit that has a parent.
func CommitEdits(ctx context.Context, r *Repo, commit, parent string) ([]FileEdit, error) {
	step := Step{commit, parent}
	edits, err := r.edits.compare(ctx, step)
	if err != nil {
		return nil, failure("list the changes of files", err)
	}
	var found []FileEdit
	for _, edit := range edits[0] {
		found = append(found, newFileEdit(step, edit))
	}
	return found, nil
}
