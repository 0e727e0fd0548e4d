// Package released checks the two promises of docs/api.md with the files, commands,
// flags and rule ids of the released version. It asserts results, never wording.
//
// To confirm that the expectations are those of the release, run its binary:
//
//	EVCTL=/path/to/evctl go test ./released
package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/evctltest"
)

// binary is the path of the evctl under test.
var binary string

func TestMain(m *testing.M) {
	evctltest.Use(func(path string) {
		binary = path
		m.Run()
	})
}

// evctl runs the binary in an empty directory.
func evctl(t *testing.T, args ...string) (string, error) {
	cmd := exec.Command(binary, args...)
	cmd.Dir, cmd.Env = t.TempDir(), append(os.Environ(), "EVCTL_CACHE=off")
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// readLines returns the lines of a file in testdata that are not comments.
func readLines(t *testing.T, name string) []string {
	text, err := os.ReadFile(filepath.Join("testdata", name))
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "#") })
}

func TestCommandsAcceptTheirFlags(t *testing.T) {
	t.Parallel()
	// Flags are parsed before help is printed, so a flag that is unknown, or that
	// differs in whether it takes a value, fails. An unknown subcommand prints the
	// help of its parent, which has no usage line for it.
	accepts := func(command string, flags ...string) bool {
		out, err := evctl(t, slices.Concat(strings.Fields(command)[1:], flags, []string{"--help"})...)
		_, usage, _ := strings.Cut(out, "Usage:")
		return err == nil && strings.HasPrefix(strings.Join(strings.Fields(usage), " "), command+" ")
	}
	lines := readLines(t, "commands.txt")
	global := strings.Fields(lines[0])[1:]
	for _, line := range lines {
		command, _, _ := strings.Cut(line, " -")
		if !accepts(command, global...) {
			t.Errorf("%s is missing, or rejects one of %v", command, global)
		}
		for _, flag := range strings.Fields(line[len(command):]) {
			if !accepts(command, flag) {
				t.Errorf("%s rejects %s", command, flag)
			}
		}
	}
	for _, c := range [][2]string{{"evctl check", "--missing"}, {"evctl check", "--against"}, {"evctl check", "--all=x"}, {"evctl registry missing", "-q"}} {
		if accepts(c[0], c[1]) {
			t.Errorf("this test does not detect that %s %s is invalid", c[0], c[1])
		}
	}
}

func TestRuleIDsAreKnown(t *testing.T) {
	t.Parallel()
	for _, id := range readLines(t, "rules.txt") {
		if out, err := evctl(t, "explain", id); err != nil || !strings.Contains(out, id) {
			t.Errorf("evctl explain %s: %v\n%s", id, err, out)
		}
	}
	if _, err := evctl(t, "explain", "compat/missing"); err == nil {
		t.Error("evctl explain accepts an unknown rule, so this test cannot fail")
	}
}
