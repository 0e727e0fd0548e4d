package released

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"
)

const repositoryArchive = "testdata/repository.txtar"

// TestStoredFiles runs each script in the git repository rel. The script's own
// files are in $WORK, and the reports of the release in $WORK/stored.
func TestStoredFiles(t *testing.T) {
	t.Parallel()
	testscript.Run(t, testscript.Params{
		Dir:   "testdata/scripts",
		Setup: setup,
		Cmds:  map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "includes": includes},
	})
}

func setup(env *testscript.Env) error {
	archive, err := txtar.ParseFile(repositoryArchive)
	if err != nil {
		return err
	}
	files, err := txtar.FS(archive)
	if err != nil {
		return err
	}
	if err := os.CopyFS(env.WorkDir, files); err != nil {
		return err
	}
	env.Cd = env.WorkDir + "/rel"
	env.Vars = append(env.Vars, "EVCTL_CACHE=off", "GIT_CONFIG_GLOBAL="+os.DevNull, "GIT_CONFIG_SYSTEM="+os.DevNull)
	// With this author and date the first commit has the id that evctl.lock records.
	for _, role := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} {
		env.Vars = append(env.Vars, role+"_NAME=t", role+"_EMAIL=t@example.com", role+"_DATE=1798233241 +0000")
	}
	for _, args := range [][]string{
		{"init", "-b", "main"},
		{"add", "consumers", "events", "loose", "schemas", "evctl.yaml"},
		{"commit", "-m", "one"},
		{"add", "."},
		{"commit", "-m", "two"},
	} {
		git := exec.Command("git", args...)
		git.Dir, git.Env = env.Cd, env.Vars
		if out, err := git.CombinedOutput(); err != nil {
			return fmt.Errorf("git %v: %w\n%s", args, err, out)
		}
	}
	return nil
}

// exits CODE ARGS… runs evctl, which must exit with the code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE ARGS…")
	}
	code, err := 0, ts.Exec(binary, args[1:]...)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok {
		code = exit.ExitCode()
	} else {
		ts.Check(err)
	}
	if strconv.Itoa(code) != args[0] {
		ts.Fatalf("evctl exited with %d, want %s", code, args[0])
	}
}

// includes JSON|FILE checks that stdout has all members and elements of the JSON value.
func includes(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 1 {
		ts.Fatalf("usage: includes JSON|FILE")
	}
	text := args[0]
	if !json.Valid([]byte(text)) {
		text = ts.ReadFile(text)
	}
	var got, want any
	ts.Check(json.Unmarshal([]byte(text), &want))
	ts.Check(json.Unmarshal([]byte(ts.ReadFile("stdout")), &got))
	ts.Check(include(got, want, ""))
}

// unpromised lists the members that must be present but whose values can change:
// prose, example events, the build, and the count of verdicts, which new rules raise.
var unpromised = []string{"message", "remedy", "why", "value", "projected", "tool", "verdicts"}

func include(got, want any, path string) error {
	switch want := want.(type) {
	case map[string]any:
		object, _ := got.(map[string]any)
		for name, member := range want {
			value, ok := object[name]
			if !ok {
				return fmt.Errorf("%s/%s is missing", path, name)
			}
			if _, list := member.([]any); !list && slices.Contains(unpromised, name) {
				continue
			}
			if err := include(value, member, path+"/"+name); err != nil {
				return err
			}
		}
	case []any:
		list, _ := got.([]any)
		for _, element := range want {
			if !slices.ContainsFunc(list, func(candidate any) bool { return include(candidate, element, "") == nil }) {
				return fmt.Errorf("%s has no element like %v", path, element)
			}
		}
	default:
		if got != want {
			return fmt.Errorf("%s is %v, want %v", path, got, want)
		}
	}
	return nil
}
