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

// FileEdits returns the changes on the first-parent history of tip, newest first, of the files
// at the paths and of the files with one of the names in any folder.
func FileEdits(ctx context.Context, r *Repo, tip string, names, paths []string) ([]FileEdit, error) {
	args := append(append([]string{"--no-literal-pathspecs"}, logArgs(tip, "")...), "--")
	for _, name := range names {
		args = append(args, ":(glob)**/"+name)
	}
	for _, path := range paths {
		args = append(args, ":(literal)"+path)
	}
	return r.fileEdits(ctx, args)
}

// CommitEdits returns all changes of a commit that has a parent.
func CommitEdits(ctx context.Context, r *Repo, commit, parent string) ([]FileEdit, error) {
	return r.fileEdits(ctx, logArgs(commit, parent))
}

func (r *Repo) fileEdits(ctx context.Context, args []string) ([]FileEdit, error) {
	out, err := r.run(ctx, args...)
	if err != nil {
		return nil, failure("list the changes of files", err)
	}
	steps, err := parseLog(out)
	edits := make([]FileEdit, len(steps))
	for i, s := range steps {
		edits[i] = FileEdit{Commit: s.Commit, Parent: s.parent, Path: unquoted(s.Path), Added: s.status == 'A', Link: s.mode == "120000"}
		if s.status != 'A' {
			edits[i].Before = s.before
		}
		if s.status != 'D' && s.mode != "160000" { // nor a submodule
			edits[i].Blob = s.Blob
		}
	}
	return edits, err
}
