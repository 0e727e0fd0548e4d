package drivers

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
)

// Need skips the test unless the program, which the Debian package has, is installed.
func Need(t testing.TB, program, debianPackage string) {
	t.Helper()
	if _, err := exec.LookPath(program); err != nil {
		t.Skipf("%s is not installed: apt-get install %s", program, debianPackage)
	}
}

// PathWithout returns a folder with a link to each program on PATH but the named ones.
func PathWithout(t testing.TB, programs ...string) string {
	bin := t.TempDir()
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		entries, _ := os.ReadDir(folder)
		for _, entry := range entries {
			if !slices.Contains(programs, entry.Name()) {
				_ = os.Symlink(filepath.Join(folder, entry.Name()), filepath.Join(bin, entry.Name())) // the first of a name stays
			}
		}
	}
	if _, err := exec.LookPath(filepath.Join(bin, "git")); err != nil {
		t.Fatal(err)
	}
	return bin
}

// A project is a folder outside the checkout, and the environment of its commands.
type project struct {
	dir string
	env []string
}

// withBinary returns a project whose library uses the given evctl.
func withBinary(t testing.TB, evctl string) project {
	return project{t.TempDir(), []string{"EVCTL_BINARY=" + evctl}}
}

// withoutBinary returns a project that has neither Go nor evctl.
func withoutBinary(t testing.TB) project {
	return project{t.TempDir(), []string{"EVCTL_BINARY=", "PATH=" + PathWithout(t, "go", "evctl")}}
}

func (p project) driver(args ...string) Driver { return Driver{Args: args, Env: p.env, Dir: p.dir} }

func (p project) run(t testing.TB, args ...string) {
	t.Helper()
	p.driver(args...).Lines(t, "")
}

// inCheckout returns the absolute path of a file of this repository.
func inCheckout(t testing.TB, name string) string {
	root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/evctl/evctl").Output()
	if err != nil {
		t.Fatalf("find the source of evctl: %v", err)
	}
	return filepath.Join(strings.TrimSpace(string(root)), name)
}

// find returns the files of a folder that match a pattern, which must be some.
func find(t testing.TB, dir, pattern string) []string {
	t.Helper()
	files, _ := filepath.Glob(filepath.Join(dir, pattern))
	if len(files) == 0 {
		t.Fatalf("%s has no file %s", dir, pattern)
	}
	return files
}

const platform = runtime.GOOS + "_" + runtime.GOARCH
