package templates

import (
	"archive/zip"
	"bytes"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/evctl/evctl/internal/devtools/gittest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

// evctl is the binary under test, and source the root of its checkout.
var evctl, source string

func TestMain(m *testing.M) {
	var err error
	if source, err = filepath.Abs("../../.."); err != nil {
		log.Fatal(err)
	}
	evctltest.Use(func(path string) {
		evctl = path
		m.Run()
	})
}

const (
	zero     = "0000000000000000000000000000000000000000"
	breakage = "compat/field-type-changed"
)

// A server is the repository "origin" of a hosting service. Its schema is edited
// in place, so that a check needs the history.
type server struct {
	contexts map[string]string // values of GitHub's expressions that differ from a public repository's
	jobs     string            // the text of the GitLab jobs, if it is not the template's
	gittest.Sandbox
	t   *testing.T
	tip string // of main, before the event
}

func record(amount, more string) string {
	return `{"type":"record","name":"Paid","fields":[{"name":"amount","type":"` + amount + `"}` + more + `]}`
}

const note = `,{"name":"note","type":"string","default":""}`

func newServer(t *testing.T) *server {
	s := &server{Sandbox: gittest.New(t), t: t}
	s.Repo("origin")
	s.Git("origin", "config", "uploadpack.allowAnySHA1InWant", "true")
	s.Commit("origin", "paid.avsc", record("long", ""))
	s.Commit("origin", "README", "shop")
	s.tip = s.Commit("origin", "paid.avsc", record("long", note))
	return s
}

// change commits a new type for the amount on a branch, and then something else.
func (s *server) change(branch, from, amount string) string {
	s.Git("origin", "checkout", "-q", "-B", branch, from)
	s.Commit("origin", "paid.avsc", record(amount, note+`,{"name":"tax","type":"long","default":0}`))
	return s.Commit("origin", "README", "shop, "+branch)
}

// merge makes ref the merge of a commit into main, as a service does for a request.
func (s *server) merge(ref, commit string) string {
	s.Git("origin", "checkout", "-q", "--detach", "main")
	s.Git("origin", "merge", "-q", "--no-ff", "-m", "merge", commit)
	s.Git("origin", "update-ref", ref, "HEAD")
	return s.Git("origin", "rev-parse", "HEAD")
}

// checkout makes the clone "work" as a runner does: git init, fetch, checkout.
func (s *server) checkout(commit string, fetch ...string) {
	s.Repo("work")
	s.Git("work", "remote", "add", "origin", "file://"+s.Path("origin"))
	s.Git("work", append([]string{"fetch", "-q", "--no-tags", "origin"}, fetch...)...)
	s.Git("work", "checkout", "-q", "--detach", commit)
}

// script runs a job's script in the checkout and returns its output and exit code.
func (s *server) script(env map[string]string, text string) (string, int) {
	cmd := exec.Command("bash", "--noprofile", "--norc", "-eo", "pipefail", "-c", text)
	cmd.Dir, cmd.Env = s.Path("work"), append(os.Environ(), "GIT_ALLOW_PROTOCOL=file", "TMPDIR="+s.t.TempDir())
	for name, value := range env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil {
		s.Fatal(err)
	}
	return string(out), cmd.ProcessState.ExitCode()
}

// addModule commits a Go module whose dependency only a module proxy in a folder
// has. It returns where a module cache holds that dependency.
func (s *server) addModule() string {
	const dependency, gomod = "example.com/money@v1.0.0", "module example.com/money\n"
	var archive bytes.Buffer
	w := zip.NewWriter(&archive)
	for name, text := range map[string]string{"go.mod": gomod, "money.go": "package money\n\ntype Cents int64\n"} {
		f, err := w.Create(dependency + "/" + name)
		if err != nil {
			s.Fatal(err)
		}
		fmt.Fprint(f, text)
	}
	if err := w.Close(); err != nil {
		s.Fatal(err)
	}
	s.Write("proxy/example.com/money/@v", "v1.0.0.zip", archive.String(), "v1.0.0.mod", gomod, "v1.0.0.info", `{"Version":"v1.0.0"}`)
	for name, value := range map[string]string{
		"GOPROXY": "file://" + s.Path("proxy"), "GOSUMDB": "off", "GOFLAGS": "-modcacherw", "GOMODCACHE": "", "GOPATH": s.Path("gopath"),
	} {
		s.Setenv(name, value)
	}
	s.Write("origin/pay service", "go.mod", "module example.com/pay\n\ngo 1.22\n\nrequire example.com/money v1.0.0\n",
		"pay.go", "package pay\n\nimport \"example.com/money\"\n\nvar Total money.Cents\n")
	if out, err := run(s.t, s.Path("origin/pay service"), []string{"GOPATH=" + s.Path("author")}, "go", "mod", "tidy"); err != nil {
		s.Fatalf("%v\n%s", err, out)
	}
	s.Commit("origin")
	return "pkg/mod/" + dependency
}

// verdict fails unless a job passed the type long and stopped any other.
func verdict(t *testing.T, amount, log string, code int) {
	t.Helper()
	want := 1
	if amount == "long" {
		want = 0
	}
	if code != want || strings.Contains(log, breakage) != (want == 1) {
		t.Errorf("exit code %d, want %d\n%s", code, want, log)
	}
}

func parse[T any](t *testing.T, text string) (tree T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(text), &tree); err != nil {
		t.Fatal(err)
	}
	return tree
}

func read(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
