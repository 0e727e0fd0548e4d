package released

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// evctl runs the binary in an empty directory.
func evctl(t *testing.T, args ...string) (string, error) {
	out, err := command(t.TempDir(), append([]string{binary}, args...)...).CombinedOutput()
	return string(out), err
}

// readLines returns the lines of a file that are not comments.
func readLines(file string) []string {
	lines := strings.Split(strings.TrimSpace(string(must(os.ReadFile(file)))), "\n")
	return slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "#") })
}

// accepts reports whether a command, such as "evctl check", exists and takes the flags.
// Flags are parsed before help is printed, so a flag that is unknown, or that differs in
// whether it takes a value, fails. An unknown subcommand prints the help of its parent, which
// has no usage line for it.
func accepts(t *testing.T, command string, flags ...string) bool {
	out, err := evctl(t, slices.Concat(strings.Fields(command)[1:], flags, []string{"--help"})...)
	_, usage, _ := strings.Cut(out, "Usage:")
	return err == nil && strings.HasPrefix(strings.Join(strings.Fields(usage), " "), command+" ")
}

func TestCommandsAcceptTheirFlags(t *testing.T) {
	t.Parallel()
	type call struct{ command, flags string }
	calls := map[call]string{} // releases have most calls in common
	for _, file := range stored(t, "commands.txt") {
		lines := readLines(file)
		for _, line := range lines {
			command, _, _ := strings.Cut(line, " -")
			for _, flags := range append(strings.Fields(line[len(command):]), strings.TrimPrefix(lines[0], "evctl ")) {
				calls[call{command, flags}] = file
			}
		}
	}
	for c, file := range calls {
		if !accepts(t, c.command, strings.Fields(c.flags)...) {
			t.Errorf("%s: %s is missing, or rejects %s", file, c.command, c.flags)
		}
	}
	for _, c := range []call{{"evctl check", "--missing"}, {"evctl check", "--against"}, {"evctl check", "--all=x"}, {"evctl registry missing", "-q"}} {
		if accepts(t, c.command, c.flags) {
			t.Errorf("this test does not detect that %s %s is invalid", c.command, c.flags)
		}
	}
}

func TestRuleIDsAreKnown(t *testing.T) {
	t.Parallel()
	var ids []string
	for _, file := range stored(t, "rules.txt") {
		ids = append(ids, readLines(file)...)
	}
	slices.Sort(ids)
	for _, id := range slices.Compact(ids) {
		if out, err := evctl(t, "explain", id); err != nil || !strings.Contains(out, id) {
			t.Errorf("evctl explain %s: %v\n%s", id, err, out)
		}
	}
	if _, err := evctl(t, "explain", "compat/missing"); err == nil {
		t.Error("evctl explain accepts an unknown rule, so this test cannot fail")
	}
}
