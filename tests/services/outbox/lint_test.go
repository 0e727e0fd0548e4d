package outbox

import (
	"bytes"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/evctl/evctl/tests/support/evctltest"
)

const repo = "../../.."

// copied returns a module that holds the example, what it imports, and its schemas.
func copied(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	const files = `{{if and .Module .Module.Main}}{{$p := .ImportPath}}
		{{range .GoFiles}} {{$p}}/{{.}}{{end}}
		{{range .SFiles}} {{$p}}/{{.}}{{end}}
		{{range .EmbedFiles}} {{$p}}/{{.}}{{end}}
	{{end}}`
	list := exec.Command("go", "list", "-deps", "-f", files, "./examples/outbox/...")
	list.Dir = repo
	out, err := list.Output()
	if err != nil {
		t.Fatalf("list the example's files: %v", err)
	}
	for _, file := range append(strings.Fields(string(out)), "go.mod", "go.sum") {
		file = strings.TrimPrefix(file, "github.com/evctl/evctl/")
		put(t, filepath.Join(repo, file), filepath.Join(dir, file))
	}
	if err := os.CopyFS(filepath.Join(dir, "schemas"), os.DirFS(filepath.Join(repo, "examples/schemas"))); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "evctl.yaml"), []byte("version: 1\nregistry: {name: events, dir: schemas}\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	return dir
}

func put(t *testing.T, from, to string) {
	t.Helper()
	text, err := os.ReadFile(from)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(to, text, 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestLintKnowsTheModelFromItsBreaches(t *testing.T) {
	t.Parallel()
	dir := copied(t)
	evctl := evctltest.Path(t)
	lint := func() (found []string) {
		cmd := exec.Command(evctl, "lint", "--format", "json", "./examples/...")
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "EVCTL_CACHE="+filepath.Join(dir, "cache"))
		var said bytes.Buffer
		cmd.Stderr = &said
		out, _ := cmd.Output() // fails where it finds something
		var report struct {
			Families []struct{ Name, State string }
			Findings []struct{ Rule string }
		}
		if err := json.Unmarshal(out, &report); err != nil {
			t.Fatalf("%v\n%s%s", err, out, &said)
		}
		for _, f := range report.Families {
			if f.Name == "lint" && f.State != "looked-at" {
				t.Errorf("lint is %s", f.State)
			}
		}
		for _, f := range report.Findings {
			found = append(found, f.Rule)
		}
		return found
	}
	if found := lint(); len(found) > 0 {
		t.Errorf("the example breaks %v", found)
	}
	put(t, "testdata/broken.go", filepath.Join(dir, "examples/outbox/orders/broken.go"))
	// The published bytes and those of the outbox row come from no Go type, so their schema is undecided.
	if diff := cmp.Diff([]string{"lint/undecided", "lint/dual-write", "lint/undecided", "lint/event-not-validated", "lint/outbox-wrong-handle"}, lint()); diff != "" {
		t.Errorf("breaches: %s", diff)
	}
}
