package git

import (
	"bytes"
	"io/fs"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/files/confined"
)

func TestLinksLeadOnlyWithinTheRepository(t *testing.T) {
	top := t.TempDir()
	for _, file := range []string{"outside", "repo/.git/config", "repo/shared/file", "repo/project/file"} {
		os.MkdirAll(filepath.Join(top, filepath.Dir(file)), 0o755)
		if err := os.WriteFile(filepath.Join(top, file), []byte("text"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	link := func(name, target string) {
		if err := os.Symlink(target, filepath.Join(top, name)); err != nil {
			t.Fatal(err)
		}
	}
	link("alias", "repo")
	files := confined.Dir(filepath.Join(top, "alias", "project"))
	for _, c := range []struct{ link, target, below, want string }{
		{"beside", "file", "", "text"},
		{"above", "../shared/file", "", "text"},
		{"absolute", top + "/repo/shared/file", "", "text"},
		{"aliased", top + "/alias/shared", "/file", "text"},
		{"root", "..", "/project/beside", "text"},
		{"dangling", "nothing", "", "no such file"},
		{"loop", "loop", "", "loop"},
		{"out", "../../outside", "", "link out leads out"},
		{"chain", "out", "", "link chain leads out"},
		{"folder", top, "/outside", "link folder leads out"},
		{"gone", top + "/nothing", "", "link gone leads out"},
		{"token", "../.git/config", "", "link token leads out"},
		{"up", "..", "/.git/config", "link up leads out"},
	} {
		link("repo/project/"+c.link, c.target)
		got, err := fs.ReadFile(files, c.link+c.below)
		if err != nil {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), c.want) {
			t.Errorf("%s: got %q, want %q", c.link, got, c.want)
		}
		if target, err := fs.ReadLink(files, c.link); target != c.target {
			t.Errorf("%s leads to %q, %v", c.link, target, err)
		}
	}

	defer debug.SetGCPercent(debug.SetGCPercent(-1)) // a finalizer would hide a leak
	before, _ := os.ReadDir("/dev/fd")
	for range 100 {
		fs.ReadFile(files, "above")
		fs.ReadFile(files, "dangling")
	}
	if after, _ := os.ReadDir("/dev/fd"); len(after) >= len(before)+100 {
		t.Errorf("%d descriptors stay open", len(after)-len(before))
	}
}

func TestNoOtherFileSystemReadsARepository(t *testing.T) {
	exempt := []string{
		".git", "examples", "packaging", "tests", "internal/devtools", "internal/files/confined",
		"internal/app/sources/resolve.go", "internal/bucket/folder.go", // paths on the command line
	}
	module := os.DirFS("../..")
	err := fs.WalkDir(module, ".", func(file string, d fs.DirEntry, err error) error {
		isExempt := slices.Contains(exempt, file)
		if isExempt && d.IsDir() {
			return fs.SkipDir
		}
		if isExempt || filepath.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			return err
		}
		text, err := fs.ReadFile(module, file)
		if bytes.Contains(text, []byte("os.DirFS(")) || bytes.Contains(text, []byte("os.OpenRoot(")) {
			t.Errorf("%s opens a file system of its own: use confined.Dir", file)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}
