//go:build trials

package histories

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/fastimport"
)

// An outcome is the result of one command.
type outcome struct {
	exitCode       int
	stdout, stderr string
	written        map[string]string
}

// A report has the parts of the JSON output that users store or act on.
type report struct {
	Subjects []struct {
		Subject  string
		Versions []int
	}
	Findings []struct {
		ID, Digest, Rule, Severity, Subject, Path string
		Location                                  struct{ File string }
		Breaks                                    []int
		Accepted, Baseline, Inherited             any
	}
}

// report is empty if the output is not a JSON object.
func (o outcome) report(t *testing.T) (r report) {
	if strings.HasPrefix(o.stdout, "{") {
		if err := json.Unmarshal([]byte(o.stdout), &r); err != nil {
			t.Fatal(err)
		}
	}
	return r
}

// varying matches the build's version, and the first error of subjects that are checked in parallel.
var varying = regexp.MustCompile(`"tool": ".*"|evctl: versions of .*`)

// facts returns one line for the exit code, and for each subject, finding and written line.
func (o outcome) facts(t *testing.T) []string {
	facts := []string{fmt.Sprint("exit code ", o.exitCode)}
	r := o.report(t)
	for _, s := range r.Subjects {
		facts = append(facts, fmt.Sprint("subject ", s.Subject, " ", s.Versions))
	}
	for _, f := range r.Findings {
		facts = append(facts, fmt.Sprintf("%s %s %s#%s in %s breaks=%v id=%s/%s accepted=%t baseline=%t inherited=%t",
			f.Severity, f.Rule, f.Subject, f.Path, f.Location.File, f.Breaks, f.ID, f.Digest, f.Accepted != nil, f.Baseline != nil, f.Inherited != nil))
	}
	for name, text := range o.written {
		facts = append(facts, labelLines(name, text)...)
	}
	if *exact {
		facts = slices.Concat(facts, labelLines("stdout", o.stdout), labelLines("stderr", o.stderr))
	}
	slices.Sort(facts)
	return facts
}

func labelLines(label, text string) []string {
	lines := strings.Split(varying.ReplaceAllString(text, ""), "\n")
	for i, line := range lines {
		if *exact {
			line = fmt.Sprintf("%4d %s", i+1, line)
		}
		lines[i] = label + ": " + line
	}
	return lines
}

// surplus labels and returns the facts that others lacks. Repeated facts count.
func surplus(label string, facts, others []string) (lines []string) {
	counts := map[string]int{}
	for _, fact := range others {
		counts[fact]++
	}
	for _, fact := range facts {
		if counts[fact]--; counts[fact] < 0 {
			lines = append(lines, label+fact)
		}
	}
	return lines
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
