// Package fastimport makes long git histories for tests with one run of git fast-import.
// Authors and dates are fixed, so equal calls give equal commit ids.
package fastimport

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A Stream collects commits for the branch main. The zero value starts a new branch.
type Stream struct {
	text    strings.Builder
	commits int
	parent  string // of the next commit, if the repository has that parent already
}

// Commit adds a commit that writes files. An empty text deletes the file.
func (s *Stream) Commit(files map[string]string) {
	const start, hour = 1_600_000_000, 3600
	s.commits++
	fmt.Fprintf(&s.text, "commit refs/heads/main\ncommitter test <test@example.com> %d +0000\ndata 0\n", start+s.commits*hour)
	if s.parent != "" {
		fmt.Fprintf(&s.text, "from %s\n", s.parent)
		s.parent = ""
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if text := files[name]; text == "" {
			fmt.Fprintf(&s.text, "D %s\n", name)
		} else {
			fmt.Fprintf(&s.text, "M 100644 inline %s\ndata %d\n%s\n", name, len(text), text)
		}
	}
}

// Tag names the last commit, which must not have been imported yet.
func (s *Stream) Tag(name string) {
	fmt.Fprintf(&s.text, "reset refs/tags/%s\nfrom refs/heads/main\n", name)
}

// Import adds the collected commits to the repository in dir, which it creates if need be,
// and checks out main.
func (s *Stream) Import(t testing.TB, dir string) {
	t.Helper()
	Git(t, dir, "init", "-q", "-b", "main")
	run(t, dir, s.text.String(), "fast-import", "--quiet")
	Git(t, dir, "checkout", "-q", "-f", "main")
	s.text.Reset()
	s.parent = "refs/heads/main^0"
}

// Git runs git in dir and returns its output.
func Git(t testing.TB, dir string, args ...string) string {
	t.Helper()
	return run(t, dir, "", args...)
}

func run(t testing.TB, dir, input string, args ...string) string {
	t.Helper()
	cmd := exec.Command("git", args...)
	cmd.Dir = dir
	cmd.Env = Environment()
	cmd.Stdin = strings.NewReader(input)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("git %v: %v\n%s", args, err, out)
	}
	return string(out)
}

// Environment returns variables under which git and evctl see no user's settings, CI job or cache.
func Environment() []string {
	return []string{
		"PATH=" + os.Getenv("PATH"),
		"EVCTL_CACHE=off",
		"GIT_CONFIG_NOSYSTEM=1",
		"GIT_CONFIG_GLOBAL=" + os.DevNull,
		"GIT_AUTHOR_NAME=test",
		"GIT_AUTHOR_EMAIL=test@example.com",
	}
}
