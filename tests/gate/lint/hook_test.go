//go:build corpus

package lint_test

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/evctl/evctl/tests/support/evctltest"
)

// TestCorpusBenchHook compares the CPU time of lint and the hook with that of go vet, in two services
// and in this repository. EVCTL_LINT_OTHER may name a second evctl to compare with, such as a release.
func TestCorpusBenchHook(t *testing.T) {
	checkouts := cmp.Or(os.Getenv("EVCTL_LINT_CORPUS"), "/tmp/lintcorpus")
	t.Run("sources-api-go", func(t *testing.T) {
		dir := importService(t, filepath.Join(checkouts, "RedHatInsights+sources-api-go"))
		compareInRepository(t, dir, "source_handlers.go", "dao/source_dao.go", "service/availability_check.go")
	})
	t.Run("book", func(t *testing.T) {
		dir := importService(t, filepath.Join(checkouts, "PacktPublishing+Event-Driven-Architecture-in-Golang", "Chapter09"))
		compareInRepository(t, dir, "baskets/internal/grpc/server.go", "stores/internal/postgres/mall_repository.go", "ordering/internal/domain/order.go")
	})
	t.Run("evctl", func(t *testing.T) {
		dir := t.TempDir()
		git(t, "../../..", "clone", ".", dir)
		compareInRepository(t, dir, "ci/report/closing.go", "registry/server/server.go", "envelope/validator.go")
	})
}

// importService copies a folder into a new repository that uses evctl.
func importService(t *testing.T, source string) (dir string) {
	dir = t.TempDir()
	if err := os.CopyFS(dir, os.DirFS(source)); err != nil {
		t.Fatal(err)
	}
	if err := os.RemoveAll(filepath.Join(dir, ".git")); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "evctl.yaml"), []byte("version: 1\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	git(t, dir, "init", "-b", "main")
	git(t, dir, "add", ".")
	git(t, dir, "-c", "user.name=bench", "-c", "user.email=bench@example.com", "commit", "-m", "Import")
	return dir
}

func git(t *testing.T, dir string, args ...string) {
	if c, _, stderr, err := run(dir, nil, "git", args...); err != nil || c.Exit != 0 {
		t.Fatalf("git %v: %v %s", args, err, stderr)
	}
}

// A contender is a program with a cache of its own.
type contender struct {
	name, program string
	lint, hook    []string // arguments
	env           []string
}

// contenders returns the evctl of this tree, and then its peers.
func contenders(t *testing.T) []contender {
	evctl := func(name, program string) contender {
		return contender{name, program, []string{"lint", "--timeout", limit.String()}, []string{"check", "--staged"}, emptyCache(t)}
	}
	vet := []string{"vet", "./..."}
	all := []contender{evctl("evctl", evctltest.Path(t)), {"go vet", "go", vet, vet, nil}}
	if other := os.Getenv("EVCTL_LINT_OTHER"); other != "" {
		all = append(all, evctl("other evctl", other))
	}
	return all
}

// compareInRepository logs the cost of a first and a second lint, and of the hook after an edit of each file.
// The first run of go vet may find parts of its work in Go's build cache.
func compareInRepository(t *testing.T, dir string, files ...string) {
	all := contenders(t)
	lintArgs := func(c contender) []string { return c.lint }
	hookArgs := func(c contender) []string { return c.hook }
	compare := func(work string, args func(contender) []string) {
		var costs []cost
		for _, c := range all {
			spent, _, stderr, err := run(dir, c.env, c.program, args(c)...)
			if err != nil || spent.Exit > 1 {
				t.Fatalf("%s, %s: %v %s", work, c.name, err, stderr)
			}
			costs = append(costs, spent)
			t.Logf("%-52s %-12s %s   %5.2f times the CPU of evctl", work, c.name, spent, spent.CPU.Seconds()/costs[0].CPU.Seconds())
		}
	}
	compare("first lint", lintArgs)
	compare("warm lint", lintArgs)
	for i, file := range slices.Concat(files[:1], files) {
		git(t, dir, "reset", "--hard")
		addLine(t, filepath.Join(dir, file))
		git(t, dir, "add", file)
		if i == 0 {
			compare("first hook", hookArgs)
		} else {
			compare("hook, "+file, hookArgs)
		}
	}
}

// addLine puts a statement that no cache knows into the first function of a file.
func addLine(t *testing.T, file string) {
	text, err := os.ReadFile(file)
	header := regexp.MustCompile(`(?m)^func .*\{\n`).FindIndex(text)
	if err != nil || header == nil {
		t.Fatalf("no function in %s: %v", file, err)
	}
	line := fmt.Appendf(nil, "\t_ = %q\n", time.Now())
	if err := os.WriteFile(file, slices.Insert(text, header[1], line...), 0o644); err != nil {
		t.Fatal(err)
	}
}
