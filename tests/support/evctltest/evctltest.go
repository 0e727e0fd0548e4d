// Package evctltest gives tests the evctl binary: the file that the variable EVCTL names, or else
// a build of this checkout. `make test` sets the variable, so that the command is linked once.
// A single test calls [Path]; a package whose tests share the binary calls [Use] in TestMain.
package evctltest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Path returns the absolute path of the binary, which is alone in its folder and is named evctl.
func Path(t testing.TB) string {
	t.Helper()
	binary, err := Install(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	return binary
}

// Use calls run with a path like that of [Path], valid until run returns. Without a binary, Use
// ends the process.
func Use(run func(binary string)) {
	if err := use(run); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func use(run func(binary string)) error {
	dir, err := os.MkdirTemp("", "evctl-binary-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	binary, err := Install(dir)
	if err == nil {
		run(binary)
	}
	return err
}

// Install puts the binary into an existing folder, given by its absolute path, and returns the
// binary's path. The working directory must be inside the module of the tests.
func Install(dir string) (string, error) {
	os.Setenv("GOTRACEBACK", "system") // lint then recovers from no panic; testscript sets the same
	binary := filepath.Join(dir, "evctl")
	os.Remove(binary) // an earlier link
	if given := os.Getenv("EVCTL"); given != "" {
		if _, err := exec.LookPath(given); err != nil || !filepath.IsAbs(given) {
			return "", fmt.Errorf("EVCTL is %q: set it to the absolute path of a program, or unset it to build evctl", given)
		}
		return binary, os.Symlink(given, binary)
	}
	// The build runs in evctl's own module, since the module of the tests may require later versions.
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/evctl/evctl").Output()
	if err != nil {
		return "", fmt.Errorf("find the source of evctl: %w", err)
	}
	build := exec.Command("go", "build", "-C", strings.TrimSpace(string(root)), "-ldflags=-s -w", "-o", binary, "./cmd/evctl")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build evctl: %w\n%s", err, out)
	}
	return binary, nil
}
