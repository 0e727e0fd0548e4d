package evidence

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/git"
)

// Write replaces the file with f, which holds the kind, the results and the inputs of a test of the
// service in the folder dir. It keeps the file's failures that the test did not settle.
func Write(ctx context.Context, name, dir string, f File) error {
	from, err1 := filepath.Abs(filepath.Dir(name))
	to, err2 := filepath.Abs(dir)
	folder, err := filepath.Rel(from, to)
	if err := errors.Join(err1, err2, err); err != nil {
		return err
	}
	f.Version, f.Time, f.Folder = Version, time.Now().UTC().Truncate(time.Second), filepath.ToSlash(folder)
	if err := f.stamp(ctx, to); err != nil {
		return fmt.Errorf("reading the source files in %s: %w", dir, err)
	}
	if text, err := os.ReadFile(name); err == nil {
		if old, err := Parse(text); err == nil {
			f.keepFailures(old)
		}
	}
	text, err := json.MarshalIndent(f, "", "  ")
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(name), 0o777); err != nil {
		return err
	}
	return atomicfile.Write(name, append(text, '\n'), 0o644)
}

// stamp records what was tested. Outside a repository, nothing above dir belongs to the service.
func (f *File) stamp(ctx context.Context, dir string) (err error) {
	if dir, err = filepath.EvalSymlinks(dir); err != nil {
		return err
	}
	if f.Source, err = Digest(confined.Dir(dir), "."); err != nil {
		return err
	}
	root := dir
	if repo, err := git.Open(ctx, dir, git.Offline); err == nil {
		defer repo.Close()
		root = repo.Root()
		f.Commit, _ = repo.Head(ctx) // there is none before the first commit
	}
	folder, err := filepath.Rel(root, dir)
	if err != nil {
		return err
	}
	w, err := TreeOf(ctx, root, confined.Dir(root)).walk(filepath.ToSlash(folder), f.Inputs)
	f.State, f.Inputs = w.state(), w.inputs
	return err
}

// Merge returns the newer of two runs of a test, with the failures of the older one that it did not settle.
// The first run may be nil.
func Merge(first, second *File) *File {
	if first == nil {
		return second
	}
	older, newer := *first, *second
	if newer.Time.Before(older.Time) {
		older, newer = newer, older
	}
	newer.keepFailures(&older)
	return &newer
}

// keepFailures adds the failures of an earlier run for which this one has neither a pass nor a failure, unless their item is gone.
func (f *File) keepFailures(old *File) {
	f.Results = slices.Clip(f.Results)
	tested := File{Results: f.Results}
	old.Spread(f.Sharers)
	for _, r := range old.Results {
		if r.Outcome != Fail || f.Gone != nil && f.Gone(r.Item) {
			continue
		}
		if i := tested.Worst(r.Clause, r.Item); i < 0 || tested.Results[i].Outcome == Inconclusive {
			r.Time, r.Of = cmp.Or(r.Time, old.Time), cmp.Or(r.Of, old.ID())
			f.Results = append(f.Results, r)
		}
	}
}
