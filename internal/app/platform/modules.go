package platform

import (
	"context"
	"io/fs"
	"os/exec"
	"path/filepath"
	"slices"
)

// DownloadModules downloads the dependencies of the Go modules in a clone. A failure stops
// nothing: the check reports the code that it cannot analyse as lint/incomplete.
func DownloadModules(ctx context.Context, clone string) {
	skipped := []string{".git", "vendor", "third_party", "testdata", "node_modules"}
	_ = filepath.WalkDir(clone, func(file string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() && slices.Contains(skipped, entry.Name()) {
			return fs.SkipDir
		}
		if entry.Name() == "go.mod" {
			_ = exec.CommandContext(ctx, "go", "-C", filepath.Dir(file), "mod", "download").Run()
		}
		return nil
	})
}
