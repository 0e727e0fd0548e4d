package cli

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/diff"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/devtools/sample"
)

// noInlining nearly halves the time to compile the module again.
const noInlining = "-gcflags=github.com/evctl/evctl/...=-l"

// A build in which every finding and verdict has the same message must decide as the real one.
func TestNothingDecidesByAMessage(t *testing.T) {
	t.Parallel()
	overlay := constantOverlay(t)
	// The command is built first, or both subtests would compile the same packages at once.
	twin := filepath.Join(t.TempDir(), "evctl")
	goTool(t, "build", "-overlay", overlay, noInlining, "-ldflags=-s -w", "-o", twin, "./cmd/evctl")
	t.Run("archives", func(t *testing.T) {
		t.Parallel()
		archivesKeepOutcomes(t, overlay)
	})
	t.Run("scripts", func(t *testing.T) {
		t.Parallel()
		scriptsKeepOutcomes(t, twin)
	})
}

func goTool(t *testing.T, args ...string) string {
	cmd := exec.Command("go", args...)
	cmd.Dir, cmd.Env = "../../..", append(os.Environ(), "CGO_ENABLED=0", "GOGC=400", sample.Variable+"=1")
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("go %s: %v\n%s", args[0], err, regexp.MustCompile(`(?m)^\s*(=== |--- PASS).*\n`).ReplaceAll(out, nil))
	}
	return string(out)
}

// archivesKeepOutcomes runs the archives of all rules, and a sample of the gate's scenarios.
func archivesKeepOutcomes(t *testing.T, overlay string) {
	out := goTool(t, "test", "-overlay", overlay, noInlining, "-vet=off", "-v", "-run", `^Test(\w*Rules|\w*Archives|Schema|Parse|Scenarios|Incidents)$`,
		"./ci", "./compat", "./contracts/rules", "./contracts/exceptions/rules", "./envelope/rules", "./lint", "./registry", "-constant-messages")
	for _, rule := range ci.Rules() {
		if _, name, _ := strings.Cut(rule.ID, "/"); !regexp.MustCompile(`--- PASS: \w+/` + name + ` `).MatchString(out) {
			t.Errorf("the archive of %s did not run", rule.ID)
		}
	}
}

// scriptsKeepOutcomes runs the scripts that need no server, but only a sample of those that
// commit to git. Before each command that only judges, it asks both builds for their JSON.
func scriptsKeepOutcomes(t *testing.T, twin string) {
	all, err := filepath.Glob("testdata/*.txtar")
	if err != nil {
		t.Fatal(err)
	}
	judging := regexp.MustCompile(`(?m)^exits \d evctl (check|lint|rfc|compat)\b`)
	server := regexp.MustCompile(`(?m)^(\[.*\] )?(registry|glue|serve|shop|server)\b`)
	params := scriptParams()
	params.Dir, params.UpdateScripts = "", false
	var histories []string
	for _, file := range all {
		text, err := os.ReadFile(file)
		switch {
		case err != nil:
			t.Fatal(err)
		case !judging.Match(text) || server.Match(text):
		case bytes.Contains(text, []byte("git commit")):
			histories = append(histories, file)
		default:
			params.Files = append(params.Files, file)
		}
	}
	params.Files = append(params.Files, sample.Fixed(histories)...)
	params.Cmds["exits"] = func(ts *testscript.TestScript, neg bool, args []string) {
		if line := "exits " + strings.Join(args, " "); judging.MatchString(line) && !regexp.MustCompile(` (-|--batch|--baseline\S*|--help|-h)( |$)`).MatchString(line) {
			real, constant := decisions(ts, filepath.Join(bin, "evctl"), args[2:]), decisions(ts, twin, args[2:])
			if !bytes.Equal(real, constant) {
				ts.Fatalf("the outcome depends on a message:\n%s", diff.Diff("real", real, "constant", constant))
			}
		}
		exits(ts, neg, args)
	}
	testscript.Run(t, params)
}

// decisions returns the exit status of a command, and its JSON without prose.
func decisions(ts *testscript.TestScript, program string, args []string) []byte {
	var plain []string
	for i := 0; i < len(args); i++ {
		if args[i] == "-f" || args[i] == "--format" {
			i++
		} else if !strings.HasPrefix(args[i], "--format=") {
			plain = append(plain, args[i])
		}
	}
	status := "exit status 0"
	if err := ts.Exec(program, append(plain, "-f", "json")...); err != nil {
		status = err.Error()
	}
	var report any
	if text := ts.ReadFile("stdout"); text != "" {
		ts.Check(json.Unmarshal([]byte(text), &report))
	}
	text, err := json.MarshalIndent([]any{status, withoutProse(report)}, "", " ")
	ts.Check(err)
	return append(text, '\n')
}

// withoutProse removes messages, and what only repeats them or tells of the build and its cache.
func withoutProse(value any) any {
	switch value := value.(type) {
	case string: // the notes on a stale bundle and on an unreadable contract quote the message of a finding
		value = regexp.MustCompile(`^(\S+\.zip): [^;]*`).ReplaceAllString(value, "$1")
		return regexp.MustCompile(`(cannot be read \(line \d+): .*`).ReplaceAllString(value, "$1")
	case []any:
		for i := range value {
			value[i] = withoutProse(value[i])
		}
	case map[string]any:
		maps.DeleteFunc(value, func(key string, v any) bool {
			return slices.Contains([]string{"covers", "message", "next", "sides", "tool"}, key) || key == "state" && (v == "cached" || v == "looked-at")
		})
		for key := range value {
			value[key] = withoutProse(value[key])
		}
	}
	return value
}
