package fixes

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A repo is a team's git repository.
type repo struct {
	*testing.T
	dir, evctl string
	env        []string
}

func newRepo(t *testing.T, evctl, cache string) repo {
	isOfJob := regexp.MustCompile(`^(CI|GIT|EVCTL_|BUILDKITE|BITBUCKET_|SYSTEM_|CHANGE_)`).MatchString
	env := append(slices.DeleteFunc(os.Environ(), isOfJob),
		"EVCTL_CACHE="+cache, "GOWORK=off", "GOPROXY=off", "GIT_CONFIG_NOSYSTEM=1", "GIT_CONFIG_GLOBAL="+os.DevNull,
		"GIT_AUTHOR_NAME=test", "GIT_AUTHOR_EMAIL=test@example.com", "GIT_COMMITTER_NAME=test", "GIT_COMMITTER_EMAIL=test@example.com")
	r := repo{t, t.TempDir(), evctl, env}
	r.run("git", "init", "-qb", "main")
	return r
}

func (r repo) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r repo) command(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(name, args...)
	cmd.Dir, cmd.Env = r.dir, r.env
	return cmd
}

func (r repo) run(name string, args ...string) {
	r.Helper()
	if out, err := r.command(name, args...).CombinedOutput(); err != nil {
		r.Fatalf("%s %v: %v\n%s", name, args, err, out)
	}
}

func (r repo) commit() {
	r.run("git", "add", "-A")
	r.run("git", "commit", "-qnm", "change", "--allow-empty")
}

// adopt commits the files, a default evctl init and some edits on main, and starts a branch.
func (r repo) adopt(merged []edit) {
	r.commit()
	r.run(r.evctl, "init")
	r.apply(merged, "")
	r.commit()
	r.run("git", "switch", "-qc", "fix")
}

func (r repo) write(name, text string) {
	name = filepath.Join(r.dir, name)
	r.must(os.MkdirAll(filepath.Dir(name), 0o755))
	r.must(os.WriteFile(name, []byte(text), 0o644))
}

func (r repo) apply(edits []edit, defaultFile string) {
	for _, e := range edits {
		file := cmp.Or(e.file, defaultFile)
		data, _ := os.ReadFile(filepath.Join(r.dir, file)) // an edit may create the file
		text, added := string(data), strings.Join(e.new, "\n")
		switch {
		case e.command != nil:
			r.run(r.evctl, e.command...)
		case e.moveTo != "":
			r.write(e.moveTo, text)
			r.must(os.Remove(filepath.Join(r.dir, file)))
		case e.old == nil:
			r.write(file, text+added+"\n")
		default:
			pattern := strings.ReplaceAll(regexp.QuoteMeta(strings.Join(e.old, "\n")), "…", "(?s:.*?)")
			at := regexp.MustCompile(pattern).FindStringIndex(text)
			if at == nil {
				r.Fatalf("%s has no %q:\n%s", file, e.old, text)
			}
			r.write(file, text[:at[0]]+added+text[at[1]:])
		}
	}
}

type finding struct {
	Rule, Severity, Subject, Message, Due string
	Baseline                              *struct{}
}

type report struct {
	Findings []finding
	exit     int
}

func (r repo) check(args ...string) (out report) {
	r.Helper()
	cmd := r.command(r.evctl, append([]string{"check", "-v", "-f", "json"}, args...)...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	text, err := cmd.Output()
	if json.Unmarshal(text, &out) != nil {
		r.Fatalf("check %v: %v\n%s%s", args, err, text, &stderr)
	}
	out.exit = cmd.ProcessState.ExitCode()
	return out
}

func (r report) count(rule string, fits func(finding) bool) (n int) {
	for _, f := range r.Findings {
		if f.Rule == rule && fits(f) {
			n++
		}
	}
	return n
}

// lacks reports whether a finding is gone, also from the rules of the standard that restate it.
func (r report) lacks(was finding) bool {
	return !slices.ContainsFunc(r.Findings, func(f finding) bool { return strings.Contains(f.Message, was.Message) })
}

// String lists the findings that need attention.
func (r report) String() string {
	text := fmt.Sprintf("exit %d", r.exit)
	for _, f := range r.Findings {
		if f.Baseline == nil && f.Severity != "info" {
			text += fmt.Sprintf("\n%s %s %s: %s", f.Severity, f.Rule, f.Subject, f.Message)
		}
	}
	return text
}
