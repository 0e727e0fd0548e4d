//go:build trials

// Package histories compares this checkout's evctl with another binary on seeded random histories
// of edits, moves, namesakes, deletions, restores, tags, locks and accepted breaks:
//
//	EVCTL_OTHER=/path/to/evctl go -C tests test -tags trials -count=1 -timeout 1h -v ./gate/histories
//
// The test compares names, version numbers, fingerprints, verdicts and written files. After a refactoring, add -exact.
// The default seeds cover each layout with each format. -short leaves out the rarer commands and the shallow clone.
// With -artifacts, a copy of the repository is kept for each difference.
package histories

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
	"github.com/evctl/evctl/tests/support/fastimport"
)

var (
	seeds     = flag.Int("seeds", len(layouts)*len(schemaFormats), "the number of histories")
	firstSeed = flag.Int("first-seed", 0, "the seed of the first history")
	exact     = flag.Bool("exact", false, "also compare the wording of all output, and evctl init")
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
			h := &history{t: t, binaries: binaries, project: p, dir: t.TempDir(), reported: map[string]bool{}}
			for range pullRequests {
				h.mergeUnchecked()
				h.mergePullRequest()
			}
			h.compareMain()
			if !testing.Short() {
				h.compareShallowClone()
			}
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
	reported map[string]bool // the differences so far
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
	proposed := h.compareNames(h.dir)
	h.compareChecks(h.dir)
	written := h.compareWritten("accept --reason intended")
	if h.project.oneIn(3) {
		maps.Copy(written, h.compareWritten("registry freeze"))
	}
	if len(written) > 0 {
		stage(h.t, h.dir, written)
		h.compare(h.dir, "check -f json")
	}
	maps.Copy(files, written)
	h.stream.Commit(files)
	h.stream.Import(h.t, h.dir)
	merged := h.compareNames(h.dir)
	// Without coverage: full, a namesake takes a freed name after the merge, as in earlier releases.
	if h.project.coverage == fullCoverage && !slices.Equal(proposed, merged) {
		h.t.Errorf("the merge changes the names from %v to %v in %s", proposed, merged, h.keep(h.dir))
	}
}

func (h *history) compareMain() {
	commands := []string{"check -f json", "registry freeze"}
	if !testing.Short() {
		commands = append(commands, "check --baseline write -f json", "accept --all --reason merged")
	}
	if *exact {
		commands = append(commands, "init --pin v1.0.0")
	}
	for _, args := range commands {
		h.compare(h.dir, args)
	}
}

func (h *history) compareShallowClone() {
	clone := h.t.TempDir()
	fastimport.Git(h.t, clone, "clone", "-q", "--depth", pick(h.project, "1", "2", "9"), "file://"+h.dir, ".")
	h.startBranch(clone, h.change())
	h.compareNames(clone)
	h.compareChecks(clone)
}

func (h *history) startBranch(dir string, files map[string]string) {
	fastimport.Git(h.t, dir, "checkout", "-q", "-B", "change")
	stage(h.t, dir, files)
}

func (h *history) compareChecks(dir string) {
	modes := []string{"", "--all", "--new", "--staged"}
	if testing.Short() {
		modes = modes[:1]
	}
	for _, mode := range modes {
		h.compare(dir, "check -f json "+mode)
	}
}

// compareNames returns the names that this checkout's binary gives.
func (h *history) compareNames(dir string) (names []string) {
	ours, _ := h.compare(dir, "registry ls -f json")
	for _, s := range ours.report(h.t).Subjects {
		names = append(names, s.Subject)
	}
	return names
}

// compareWritten returns the files that the other binary writes, which must keep working after an upgrade.
func (h *history) compareWritten(args string) map[string]string {
	_, other := h.compare(h.dir, args)
	return other.written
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

// compare runs both binaries. The history continues after a difference, so that an intended difference hides no later one.
func (h *history) compare(dir, args string) (ours, other outcome) {
	ours, other = run(h.t, dir, h.binaries.ours, args), run(h.t, dir, h.binaries.other, args)
	h.binaries.seen[fmt.Sprint(strings.Fields(args)[0], "=", ours.exitCode)]++
	for _, f := range ours.report(h.t).Findings {
		h.binaries.seen[f.Rule]++
	}
	got, want := ours.facts(h.t), other.facts(h.t)
	lines := slices.Concat(surplus("ours:  ", got, want), surplus("other: ", want, got))
	if ours.exitCode != other.exitCode || slices.ContainsFunc(lines, func(line string) bool { return !h.reported[line] }) {
		h.t.Errorf("evctl %s differs in %s\n%s", args, h.keep(dir), strings.Join(lines, "\n"))
	}
	for _, line := range lines {
		h.reported[line] = true
	}
	return ours, other
}

// keep copies a repository to the test's artifacts, and returns the path of the copy.
func (h *history) keep(dir string) string {
	kept, err := os.MkdirTemp(h.t.ArtifactDir(), "")
	if err == nil {
		err = os.CopyFS(kept, os.DirFS(dir))
	}
	if err != nil {
		h.t.Fatal(err)
	}
	return kept
}
