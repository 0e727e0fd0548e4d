package git

import (
	"context"
	"io/fs"
	"path"
	"slices"
	"strings"
	"sync"
)

// WithoutIgnored hides the untracked files that git ignores from the folder
// listings of files, the work tree at root. They can still be opened by name, so
// a configured path may lead into generated files. Outside a repository nothing
// is hidden.
func WithoutIgnored(ctx context.Context, root string, files fs.FS) fs.FS {
	return &unignored{files, sync.OnceValue(func() map[string]bool {
		r := &Repo{root: root, env: environment()}
		out, _ := r.run(ctx, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z")
		ignored := map[string]bool{}
		for name := range strings.SplitSeq(string(out), "\x00") {
			ignored[strings.TrimSuffix(name, "/")] = true
		}
		return ignored
	})}
}

type unignored struct {
	fs.FS
	ignored func() map[string]bool
}

func (u *unignored) ReadDir(name string) ([]fs.DirEntry, error) {
	entries, err := fs.ReadDir(u.FS, name)
	if err != nil || u.ignored()[name] {
		return entries, err
	}
	return slices.DeleteFunc(entries, func(e fs.DirEntry) bool { return u.ignored()[path.Join(name, e.Name())] }), nil
}

func (u *unignored) ReadLink(name string) (string, error) { return fs.ReadLink(u.FS, name) }

func (u *unignored) Lstat(name string) (fs.FileInfo, error) { return fs.Lstat(u.FS, name) }
