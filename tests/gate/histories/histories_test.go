//go:build trials

// Package histories compares this checkout's evctl with another binary on seeded random histories
// of edits, moves, deletions, restores, tags, locks and accepted breaks:
//
//	EVCTL_OTHER=/path/to/evctl go -C tests test -tags trials -count=1 -timeout 1h -v ./gate/histories -seeds 40
//
// Forty seeds cover each layout with each format. With -artifacts, the repositories are kept.
package histories

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
	"github.com/evctl/evctl/tests/support/fastimport"
)

var (
	seeds     = flag.Int("seeds", 40, "the number of histories")
	firstSeed = flag.Int("first-seed", 0, "the seed of the first history")
)

// The length of a history: before each pull request, some commits are merged unchecked.
const pullRequests, uncheckedCommits = 3, 7

func TestTwoBinariesAgree(t *testing.T) {
	other := os.Getenv("EVCTL_OTHER")
	if !filepath.IsAbs(other) {
		t.Fatal("set EVCTL_OTHER to the absolute path of the evctl to compare with")
	}
	binaries := &pair{ours: evctltest.Path(t), other: other, seen: map[string]int{}}
	for seed := *firstSeed; seed < *firstSeed+*seeds; seed++ {
		p := newProject(seed)
		t.Run(fmt.Sprintf("%d-%s%s", seed, p.layout.name, p.format.ending), func(t *testing.T) {
			h := &history{t: t, binaries: binaries, project: p, dir: t.ArtifactDir()}
			for range pullRequests {
				h.mergeUnchecked()
				h.mergePullRequest()
			}
			h.compareMain()
			h.compareShallowClone()
		})
	}
	t.Log("exit codes and rules:", binaries.seen)
	if binaries.seen["check=0"]+binaries.seen["check=1"] == 0 {
		t.Error("no check reached a verdict")
	}
}

// A history is the repository of a project.
type history struct {
	t        *testing.T
	binaries *pair
	project  *project
	dir      string
	stream   fastimport.Stream
	files    map[string]string // of the project, after the last change
	tags     int
}

// change changes the project, and returns its files. A deleted file has an empty text.
func (h *history) change() map[string]string {
	for range pick(h.project, 1, 1, 2, 3) {
		h.project.change()
	}
	files := map[string]string{}
	for name := range h.files {
		files[name] = ""
	}
	h.files = h.project.files()
	maps.Copy(files, h.files)
	return files
}

func (h *history) mergeUnchecked() {
	for i := range uncheckedCommits {
		h.stream.Commit(h.change())
		if i == 3 || h.project.oneIn(6) {
			h.tags++
			h.stream.Tag(fmt.Sprint("v", h.tags))
		}
	}
	h.stream.Import(h.t, h.dir)
}

func (h *history) mergePullRequest() {
	files := h.change()
	h.startBranch(h.dir, files)
	h.compareChecks(h.dir)
	written := h.binaries.compare(h.t, h.dir, "accept --reason intended")
	if h.project.oneIn(3) {
		maps.Copy(written, h.binaries.compare(h.t, h.dir, "registry freeze"))
	}
	if len(written) > 0 {
		stage(h.t, h.dir, written)
		h.binaries.compare(h.t, h.dir, "check -f json")
	}
	maps.Copy(files, written)
	h.stream.Commit(files)
}

func (h *history) compareMain() {
	h.stream.Import(h.t, h.dir)
	for _, args := range []string{"check -f json", "registry ls", "registry freeze", "check --baseline write -f json", "accept --all --reason merged", "init --pin v1.0.0"} {
		h.binaries.compare(h.t, h.dir, args)
	}
}

func (h *history) compareShallowClone() {
	clone := h.t.TempDir()
	fastimport.Git(h.t, clone, "clone", "-q", "--depth", pick(h.project, "1", "2", "9"), "file://"+h.dir, ".")
	h.startBranch(clone, h.change())
	h.compareChecks(clone)
}

func (h *history) startBranch(dir string, files map[string]string) {
	fastimport.Git(h.t, dir, "checkout", "-q", "-B", "change")
	stage(h.t, dir, files)
}

func (h *history) compareChecks(dir string) {
	for _, mode := range []string{"", "--all", "--new", "--staged"} {
		h.binaries.compare(h.t, dir, "check -f json "+mode)
	}
}

func stage(t *testing.T, dir string, files map[string]string) {
	for name, text := range files {
		if err := writeOrRemove(filepath.Join(dir, name), text); err != nil {
			t.Fatal(err)
		}
	}
	fastimport.Git(t, dir, "add", "-A")
	fastimport.Git(t, dir, "clean", "-qfd") // empty folders
}

func writeOrRemove(file, text string) error {
	if text == "" {
		return os.Remove(file)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}

// A pair is the two binaries.
type pair struct {
	ours, other string
	seen        map[string]int // how often each exit code and rule was compared
}

var (
	// varying matches the build's version, and the first error of subjects that are checked in parallel.
	varying = regexp.MustCompile(`"tool": ".*"|evctl: versions of .*`)
	ruleID  = regexp.MustCompile(`"rule": "([^"]+)"`)
)

// compare ends the test unless both binaries do the same. It returns the files that they write.
func (p *pair) compare(t *testing.T, dir, args string) map[string]string {
	t.Helper()
	want := run(t, dir, p.other, args)
	got := run(t, dir, p.ours, args)
	if got.String() != want.String() {
		t.Fatalf("evctl %s differs\n%s", args, firstDifference(got.String(), want.String()))
	}
	p.seen[fmt.Sprint(strings.Fields(args)[0], "=", got.exitCode)]++
	for _, match := range ruleID.FindAllStringSubmatch(got.stdout, -1) {
		p.seen[match[1]]++
	}
	return got.written
}

func firstDifference(got, want string) string {
	at := 0
	for at < min(len(got), len(want)) && got[at] == want[at] {
		at++
	}
	start := max(0, at-300)
	return fmt.Sprintf("this binary:\n%.900s\n\nthe other:\n%.900s", got[start:], want[start:])
}

type outcome struct {
	exitCode       int
	stdout, stderr string
	written        map[string]string
}

func (o outcome) String() string {
	text := fmt.Sprintf("exit code %d\nstderr: %s\nstdout: %s\nfiles: %v", o.exitCode, o.stderr, o.stdout, o.written)
	return varying.ReplaceAllString(text, "")
}

// run runs a binary in a work tree that equals the index, and then undoes what the binary wrote.
func run(t *testing.T, dir, binary, args string) outcome {
	var stdout, stderr strings.Builder
	cmd := exec.Command(binary, strings.Fields(args)...)
	cmd.Dir = dir
	cmd.Env = fastimport.Environment()
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	if err := cmd.Run(); cmd.ProcessState == nil {
		t.Fatal(err)
	}
	return outcome{cmd.ProcessState.ExitCode(), stdout.String(), stderr.String(), takeWritten(t, dir)}
}

func takeWritten(t *testing.T, dir string) map[string]string {
	names := strings.Split(fastimport.Git(t, dir, "ls-files", "-z", "--others", "--modified"), "\x00")
	written := map[string]string{}
	for _, name := range names[:len(names)-1] {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // a deleted file has no text
		written[name] = string(text)
	}
	if len(written) > 0 {
		fastimport.Git(t, dir, "clean", "-qfd")
		fastimport.Git(t, dir, "checkout-index", "--all", "--force")
	}
	if err := os.RemoveAll(filepath.Join(dir, ".git", "hooks", "pre-commit")); err != nil {
		t.Fatal(err)
	}
	return written
}
