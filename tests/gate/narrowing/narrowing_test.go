// Package narrowing tests, on seeded random Protobuf histories, that the new findings of a pull
// request are those of the full comparison, less those of the base branch. The histories have
// consumers, releases and a registry in turn:
//
//	go -C tests test -count=1 -v ./gate/narrowing -seeds 100
//
// If EVCTL_OTHER is the absolute path of another evctl, that binary must give the same new findings
// and exit codes too. With -artifacts, each repository is kept, at the pull request that failed.
package narrowing

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
	"github.com/evctl/evctl/tests/support/fastimport"
)

var (
	seeds     = flag.Int("seeds", len(setups), "the number of histories")
	firstSeed = flag.Int("first-seed", 0, "the seed of the first history")
)

// The length of a history, before and after evctl is adopted.
const oldCommits, pullRequests = 10, 8

const configuration = `version: 1
schemas: [{path: "shop/{subject}.proto", subject: "{subject}"}]
compatibility: %s
semantics: {protobuf: %s}
`

func TestPullRequestEqualsFullComparison(t *testing.T) {
	binary := evctltest.Path(t)
	seen := map[string]int{}
	drawn := []int{57} // has a new break that looks like an old one of another type
	for i := range *seeds {
		drawn = append(drawn, *firstSeed+i)
	}
	for _, seed := range drawn {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			a := newAuthor(seed)
			r := repository{t: t, dir: t.ArtifactDir(), binary: binary, setup: setups[seed%len(setups)]}
			if r.hasRegistry {
				r.registry = startRegistry(t, binary)
			}
			r.importHistory(a)
			if seed%2 == 1 {
				r.run(binary, "check --baseline write")
				r.merge()
			}
			for range pullRequests {
				r.write(pick(a, a.change, a.smallChange, a.smallChange)())
				got := r.compareChecks()
				seen[fmt.Sprint("exit code ", got.exitCode)]++
				for _, f := range got.Findings {
					if f.isNew() {
						seen[f["rule"].(string)]++
						hit, _ := f["consumers"].([]any)
						seen["consumers hit"] += len(hit)
					}
				}
				if got.exitCode == 1 && a.oneIn(2) {
					r.run(binary, "accept --reason intended")
				}
				r.merge()
				r.publish(a, func(tag string) { fastimport.Git(t, r.dir, "tag", tag) })
			}
		})
	}
	t.Log("compared:", seen)
	if seen["exit code 1"] == 0 {
		t.Error("no pull request had a break")
	}
}

// The base branch has no findings about a deleted file, so all breaks of a restored file are new.
func TestRestoredFileMeetsItsWholeHistory(t *testing.T) {
	order := func(fields string) map[string]string {
		return map[string]string{"shop/order.proto": `syntax = "proto3"; package shop; message Order { ` + fields + " }"}
	}
	var stream fastimport.Stream
	stream.Commit(map[string]string{
		"evctl.yaml":        fmt.Sprintf(configuration, "FULL_ALL", "wire_json"),
		"shop/refund.proto": `syntax = "proto3"; package shop; message Refund {}`,
	})
	stream.Commit(order("string total = 1;"))
	stream.Commit(order("int32 total = 1;"))
	stream.Commit(map[string]string{"shop/order.proto": ""})
	r := repository{t: t, dir: t.ArtifactDir(), binary: evctltest.Path(t)}
	stream.Import(t, r.dir)
	fastimport.Git(t, r.dir, "checkout", "-q", "-b", "change")
	r.write(order("int32 total = 1; string note = 2;"))
	if got := r.compareChecks(); got.exitCode != 1 {
		t.Errorf("the check exits with %d, want 1", got.exitCode)
	}
}

// A report without the old break shows that the check has left out the history.
func TestHarmlessFieldSkipsTheHistory(t *testing.T) {
	for _, s := range setups {
		t.Run(fmt.Sprintf("%+v", s), func(t *testing.T) {
			r := repository{t: t, dir: t.ArtifactDir(), binary: evctltest.Path(t), setup: s}
			if s.hasRegistry {
				r.registry = startRegistry(t, r.binary)
			}
			var stream fastimport.Stream
			var state tree
			fields := &state[enums].members
			for i, typ := range []string{"string", "int32"} {
				fields[0] = member{declared: true, name: "total", typ: typ}
				stream.Commit(state.files())
				stream.Tag(fmt.Sprint("v", i+1))
				if s.hasRegistry {
					r.registry.register(state, "FULL_TRANSITIVE") // refuses each later version for the old break
				}
			}
			stream.Commit(r.settings(newAuthor(0), fmt.Sprintf(configuration, "FULL_ALL", "wire_json")))
			stream.Import(t, r.dir)
			fastimport.Git(t, r.dir, "checkout", "-q", "-b", "change")
			for i, name := range []string{"note", "size"} { // the second field follows an unreleased one
				fields[i+1] = member{declared: true, name: name, typ: "string"}
				r.write(state.files())
				got := r.compareChecks()
				isBreak := func(f finding) bool { return strings.HasPrefix(f["rule"].(string), "compat/") }
				if got.exitCode != 0 || slices.ContainsFunc(got.Findings, isBreak) {
					t.Errorf("the field %s: exit code %d, findings %v", name, got.exitCode, got.Findings)
				}
				r.merge()
			}
		})
	}
}

// A repository has the branch main, and a pull request in its work tree.
type repository struct {
	t           *testing.T
	dir, binary string
	registry    registry
	setup
}

func (r repository) importHistory(a *author) {
	var stream fastimport.Stream
	for range oldCommits {
		stream.Commit(a.change())
		r.publish(a, stream.Tag)
	}
	mode := pick(a, "FULL_ALL", "FULL_ALL", "FULL_ALL", "FULL_ALL", "BACKWARD_ALL", "FORWARD_ALL")
	level := pick(a, "wire", "wire_json", "wire_json", "source")
	stream.Commit(r.settings(a, fmt.Sprintf(configuration, mode, level)))
	stream.Import(r.t, r.dir)
	fastimport.Git(r.t, r.dir, "checkout", "-q", "-b", "change")
}

func (r repository) write(files map[string]string) {
	for name, text := range files {
		file := filepath.Join(r.dir, name)
		err := os.RemoveAll(file)
		if text != "" {
			err = os.WriteFile(file, []byte(text), 0o644)
		}
		if err != nil {
			r.t.Fatal(err)
		}
	}
}

func (r repository) merge() {
	fastimport.Git(r.t, r.dir, "add", "-A")
	fastimport.Git(r.t, r.dir, "-c", "user.name=test", "-c", "user.email=test@example.com", "commit", "-q", "--allow-empty", "-m", "change")
	fastimport.Git(r.t, r.dir, "branch", "-f", "main")
}

// compareChecks returns the report on the pull request, or ends the test.
func (r repository) compareChecks() report {
	got := r.check(r.binary, "")
	if other := os.Getenv("EVCTL_OTHER"); other != "" {
		r.requireEqual(got, r.check(other, ""), "the other binary")
	}
	full := r.check(r.binary, "--all --new --skip exception/unused") // only --all looks for unused entries
	full.countRepeats(got)
	r.requireEqual(got, full, "the full comparison")
	return got
}

func (r repository) requireEqual(got, want report, oracle string) {
	extra, missing := got.without(want), want.without(got)
	if got.exitCode != want.exitCode || extra != "" || missing != "" {
		r.t.Fatalf("the check exits with %d, and %s with %d\nextra findings:\n%s\nmissing findings:\n%s\n%s",
			got.exitCode, oracle, want.exitCode, extra, missing, fastimport.Git(r.t, r.dir, "diff"))
	}
}

func (r repository) check(binary, flags string) report {
	stdout, exitCode := r.run(binary, "check -f json --skip contract,rfc "+flags) // only --all looks at unchanged contracts
	result := report{exitCode: exitCode}
	if err := json.Unmarshal(stdout, &result); err != nil {
		r.t.Fatal(err)
	}
	for _, f := range result.Findings {
		if strings.HasPrefix(f["rule"].(string), "parse/") {
			r.t.Fatal("the author wrote an invalid schema:", f)
		}
	}
	return result
}

// run ends the test unless the command reaches a verdict.
func (r repository) run(binary, args string) (stdout []byte, exitCode int) {
	var stderr strings.Builder
	cmd := exec.Command(binary, strings.Fields(args)...)
	cmd.Dir, cmd.Env, cmd.Stderr = r.dir, fastimport.Environment(), &stderr
	stdout, err := cmd.Output()
	if exitCode = cmd.ProcessState.ExitCode(); exitCode != 0 && exitCode != 1 {
		r.t.Fatalf("evctl %s: %v\n%s", args, err, &stderr)
	}
	return stdout, exitCode
}

type report struct {
	Findings []finding
	exitCode int
}

// countRepeats makes the breaks new that a pull request repeats after a revert. The baseline
// covers such a break under --all, but not in the pull request.
func (r *report) countRepeats(pullRequest report) {
	for _, f := range r.Findings {
		isRepeat := func(o finding) bool { return o["id"] == f["id"] && o.isNew() }
		if f["baseline"] != nil && slices.ContainsFunc(pullRequest.Findings, isRepeat) {
			delete(f, "baseline")
			if f["severity"] == "error" {
				r.exitCode = 1
			}
		}
	}
}

// without returns a line for each new finding that the other report lacks.
func (r report) without(other report) (lines string) {
	for _, f := range r.Findings {
		isSame := func(o finding) bool { return o["id"] == f["id"] && o.String() == f.String() }
		if f.isNew() && !slices.ContainsFunc(other.Findings, isSame) {
			lines += f.String() + "\n"
		}
	}
	return lines
}

// A finding is compared whole: with its fingerprint, versions, witnesses and message.
type finding map[string]any

func (f finding) isNew() bool { return f["baseline"] == nil && f["accepted"] == nil }

func (f finding) String() string {
	text, _ := json.Marshal(map[string]any(f)) // decoded JSON can be encoded
	return string(text)
}
