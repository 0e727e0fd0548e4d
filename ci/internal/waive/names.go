package waive

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
)

// namesOf returns a subject's name, and those that it may have had: under the former paths of its
// file, or under a layout that takes more or less of the path. Another subject's name is never among them.
func (w *Waiver) namesOf(ctx context.Context, subject string) []string {
	if known := w.names[subject]; known != nil {
		return known
	}
	head := w.Registries.Head
	if w.subjects == nil {
		w.subjects = head.Subjects()
	}
	names := []string{subject}
	for _, file := range w.filesOf(ctx, subject) {
		claimed, _ := head.SubjectOf(file)
		for _, name := range append(namesInPath(file, subject), claimed) {
			_, isTaken := slices.BinarySearch(w.subjects, name)
			if name != "" && !isTaken && !slices.Contains(names, name) {
				names = append(names, name)
			}
		}
	}
	w.names[subject] = names
	return names
}

// filesOf returns the paths that a subject's file has had; of version files, those of the newest.
func (w *Waiver) filesOf(ctx context.Context, subject string) []string {
	var files []string
	for _, registry := range []*dir.Registry{w.Registries.Head, w.Registries.Published} {
		states, _ := registry.States(ctx, subject) // the comparison has reported the error
		if len(states) > 0 && states[len(states)-1].Extract == nil {
			files = append(files, states[len(states)-1].File)
		}
	}
	followsMoves := w.Registries.Head.InPlace(subject) || strings.Contains(subject, "/")
	if len(files) == 0 || !followsMoves {
		return files
	}
	revisions, _ := w.Change.Repo.FirstParentHistory(ctx, w.Change.Base.Commit, files[len(files)-1], "") // a shallow clone has none
	for _, revision := range revisions {
		files = append(files, revision.Path)
	}
	return slices.Compact(files)
}

// namesInPath returns the names that end like a file's path, or like its folder and the subject.
func namesInPath(file, subject string) (names []string) {
	for _, name := range []string{strings.TrimSuffix(file, path.Ext(file)), path.Join(path.Dir(file), path.Base(subject))} {
		for more := true; more; _, name, more = strings.Cut(name, "/") {
			names = append(names, discover.LegalName(name))
		}
	}
	return names
}
