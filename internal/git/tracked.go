package git

import (
	"context"
	"os"
	"path/filepath"
	"strings"
)

// Tracked is what git holds of a folder, by paths from that folder.
type Tracked struct {
	Files      map[string]bool
	Submodules map[string]string // their commits
}

// Tracked returns what the tree holds of a folder.
func (t Files) Tracked(dir string) Tracked {
	tracked, prefix := Tracked{map[string]bool{}, map[string]string{}}, strings.TrimPrefix(dir+"/", "./")
	for _, f := range t.files {
		if name, ok := strings.CutPrefix(f.path, prefix); ok {
			tracked.Files[name] = true
		}
	}
	for _, s := range t.submodules {
		if name, ok := strings.CutPrefix(s.path, prefix); ok {
			tracked.Submodules[name] = s.id
		}
	}
	return tracked
}

// TrackedIn returns what the index holds of a folder of a work tree; nothing outside a repository.
// A submodule that is checked out has the commit of its checkout.
func TrackedIn(ctx context.Context, dir string) Tracked {
	tracked := Tracked{map[string]bool{}, map[string]string{}}
	out, _ := (&Repo{root: dir, env: environment()}).run(ctx, "ls-files", "--stage", "-z")
	for line := range strings.SplitSeq(string(out), "\x00") {
		head, name, _ := strings.Cut(line, "\t")
		rest, isSubmodule := strings.CutPrefix(head, submodule+" ")
		if !isSubmodule {
			tracked.Files[name] = true
			continue
		}
		tracked.Submodules[name], _, _ = strings.Cut(rest, " ")
		inner := &Repo{root: filepath.Join(dir, name), env: environment()}
		if _, err := os.Lstat(filepath.Join(inner.root, ".git")); err != nil {
			continue
		}
		if commit, err := inner.line(ctx, "rev-parse", "HEAD"); err == nil {
			tracked.Submodules[name] = commit
		}
	}
	return tracked
}
