// Package examples checks each service under examples/ as a repository of its own.
package examples

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// run returns the standard output of a command that must end with the given exit code.
func run(t *testing.T, dir string, code int, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
	cmd.Dir, cmd.Stderr = dir, &stderr
	// The variables of a CI job or a git hook describe another repository.
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT") || strings.HasPrefix(v, "CI_") })
	cmd.Env = append(cmd.Env, "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_SYSTEM="+os.DevNull)
	out, err := cmd.Output()
	if cmd.ProcessState.ExitCode() != code {
		t.Fatalf("%v: %v, want exit code %d\n%s%s", args, err, code, out, &stderr)
	}
	return out
}

// checkout copies a service to a new repository, without the files that git ignores.
func checkout(t *testing.T, root, name string) string {
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(root, "examples", name))); err != nil {
		t.Fatal(err)
	}
	run(t, dir, 0, "go", "mod", "edit", "-replace", "github.com/evctl/evctl="+root)
	run(t, dir, 0, "git", "init", "-q", "-b", "main")
	run(t, dir, 0, "git", "add", "-A")
	run(t, dir, 0, "git", "clean", "-qfdX")
	run(t, dir, 0, "git", "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-q", "-m", "Add "+name)
	return dir
}

type report struct {
	Findings []struct{ Rule, Severity, Message string }
	Services []struct {
		Requirements []struct{ State, Basis, Next string }
	}
}

func parse(t *testing.T, text []byte) (r report) {
	if err := json.Unmarshal(text, &r); err != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	return r
}

func TestExamples(t *testing.T) {
	root, evctl := must(filepath.Abs("../../..")), evctltest.Path(t)
	repos := map[string]string{}
	for _, file := range must(filepath.Glob(filepath.Join(root, "examples/*/go.mod"))) {
		name := filepath.Base(filepath.Dir(file))
		repos[name] = checkout(t, root, name)
	}

	t.Run("check", func(t *testing.T) {
		for name, dir := range repos {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				if found := parse(t, run(t, dir, 0, evctl, "check", "--all", "-f", "json")).Findings; len(found) > 0 {
					t.Errorf("got the findings %v", found)
				}
				if _, err := os.Stat(filepath.Join(dir, "evctl.exceptions.yaml")); err == nil {
					t.Error("an example may have no exceptions")
				}
			})
		}
	})

	t.Run("test", func(t *testing.T) {
		server := pgtest.Shared(t)
		for name, dir := range repos {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				out := run(t, dir, 0, "env", "DATABASE_URL="+server.Database(t), "go", "test", "-count=1", "-vet=off", "-v", "./...")
				if bytes.Contains(out, []byte("--- SKIP")) || !bytes.Contains(out, []byte("--- PASS")) {
					t.Errorf("want tests, and none skipped:\n%s", out)
				}
				if !bytes.Contains(must(os.ReadFile(filepath.Join(dir, "contract.yaml"))), []byte("consumes:")) {
					return
				}
				consumers := parse(t, run(t, dir, 0, evctl, "rfc", "--format", "json")).Services[0].Requirements[5]
				if consumers.State != "holds" {
					t.Errorf("requirement 6 after the replay test: %+v", consumers)
				}
			})
		}
	})

	patches := must(filepath.Glob(filepath.Join(root, "examples/broken/*.patch")))
	if len(patches) == 0 {
		t.Fatal("examples/broken has no patches")
	}
	for _, patch := range patches {
		t.Run(filepath.Base(patch), func(t *testing.T) {
			t.Parallel()
			dir := checkout(t, root, "orders")
			run(t, dir, 0, "git", "apply", "--index", "-p3", patch)
			rule := strings.Replace(strings.TrimSuffix(filepath.Base(patch), ".patch"), "-", "/", 1)
			found := parse(t, run(t, dir, 1, evctl, "check", "-f", "json")).Findings
			for _, f := range found {
				if f.Rule == rule && f.Severity == "error" {
					return
				}
			}
			t.Errorf("got %v, want an error of %s", found, rule)
		})
	}
}

// A consumer keeps a copy of its producer's schemas, as it would in a repository of its own.
func TestSchemaCopiesAreCurrent(t *testing.T) {
	seen := map[string][]byte{}
	for _, file := range must(filepath.Glob("../../../examples/*/schemas/events/*/*.json")) {
		_, name, _ := strings.Cut(filepath.ToSlash(file), "/schemas/")
		text := must(os.ReadFile(file))
		if other, ok := seen[name]; ok && !bytes.Equal(other, text) {
			t.Errorf("%s differs from another service's copy", file)
		}
		seen[name] = text
	}
	if len(seen) == 0 {
		t.Error("no schemas were found")
	}
}
