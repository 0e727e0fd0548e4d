package released

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/evctl/evctl/envelope"
)

// TestStoredFiles runs each script of a release in its git repository rel. The script's own
// files are in $WORK, and the reports of the release in $WORK/stored.
func TestStoredFiles(t *testing.T) {
	eachRelease(t, "repository.txtar", func(t *testing.T, file string) {
		testscript.Run(t, testscript.Params{
			Dir:   filepath.Join(filepath.Dir(file), "scripts"),
			Setup: func(env *testscript.Env) error { return errors.Join(unpack(file, env.WorkDir), enterRepository(env)) },
			Cmds:  map[string]func(*testscript.TestScript, bool, []string){"exits": exits, "includes": includes, "bundle": bundle, "admits": admits},
		})
	})
}

// enterRepository commits the folder rel: first what a user wrote, then what evctl wrote.
func enterRepository(env *testscript.Env) error {
	env.Cd = env.WorkDir + "/rel"
	env.Vars = append(env.Vars, isolation()...)
	env.Setenv("EVCTL", binary)
	for _, args := range [][]string{
		{"git", "init", "-b", "main"},
		{"git", "add", ".", ":!evctl.lock", ":!evctl.*.yaml"},
		{"git", "commit", "-m", "one"},
		{"git", "add", "."},
		{"git", "commit", "--allow-empty", "-m", "two"},
	} {
		if out, err := command(env.Cd, args...).CombinedOutput(); err != nil {
			return fmt.Errorf("%v: %w\n%s", args, err, out)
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
	ts.Check(include(got, want, "", false))
}

// bundle FILE SUBJECT EVENTS opens a bundle as a producer does. It prints, as JSON, the bundle's
// options, the subject's number of versions, and how many lines of EVENTS are valid and invalid.
func bundle(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: bundle FILE SUBJECT EVENTS")
	}
	files, err := envelope.FromBundle([]byte(ts.ReadFile(args[0])))
	ts.Check(err)
	versions, err := files.Versions(context.Background(), args[1])
	ts.Check(err)
	options := files.Options()
	validator, err := envelope.NewValidator(context.Background(), files, options, args[1])
	ts.Check(err)
	valid := map[bool]int{}
	for event := range strings.Lines(ts.ReadFile(args[2])) {
		valid[validator.Validate([]byte(event)) == nil]++
	}
	ts.Check(json.NewEncoder(ts.Stdout()).Encode(map[string]any{
		"registry": options.Registry, "max-bytes": options.MaxBytes, "draft": options.Semantics.Draft,
		"versions": len(versions), "valid": valid[true], "invalid": valid[false],
	}))
}

// admits FILE TOPIC [VALUE] checks that a producer with the bundle may send a record. The value
// has the escapes of a Go string. A record without a value is a tombstone.
func admits(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 2 || len(args) > 3 {
		ts.Fatalf("usage: admits FILE TOPIC [VALUE]")
	}
	var value []byte
	if len(args) == 3 {
		escaped := strings.ReplaceAll(args[2], `"`, `\"`)
		text, err := strconv.Unquote(`"` + escaped + `"`)
		ts.Check(err)
		value = []byte(text)
	}
	files, err := envelope.FromBundle([]byte(ts.ReadFile(args[0])))
	ts.Check(err)
	validator, err := envelope.NewValidator(context.Background(), files, files.Options())
	ts.Check(err)
	err = validator.ValidateForTopic(envelope.Writer(), args[1], nil, value)
	if refused := err != nil; refused != neg {
		ts.Fatalf("the validator returned %v", err)
	}
}
