// Package cli runs the evctl binary as its users do: one script in testdata for
// each behaviour, with streams, exit codes and files compared.
package cli

import (
	"errors"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	gojq "github.com/itchyny/gojq/cli"
	"github.com/rogpeppe/go-internal/testscript"

	"github.com/evctl/evctl/tests/support/evctltest"
)

var update = flag.Bool("update", false, "rewrite the output that scripts compare with")

// bin is the directory of the evctl binary under test.
var bin string

// TestMain gives the scripts a jq that is written in Go, so that none need be installed.
func TestMain(m *testing.M) {
	testscript.Main(withBinary{m}, map[string]func(){"jq": func() { os.Exit(gojq.Run()) }})
}

// withBinary runs the tests while the evctl binary exists.
type withBinary struct{ tests *testing.M }

func (w withBinary) Run() (code int) {
	evctltest.Use(func(path string) {
		bin = filepath.Dir(path)
		code = w.tests.Run()
	})
	return code
}

func TestScripts(t *testing.T) {
	t.Parallel()
	testscript.Run(t, scriptParams())
}

func scriptParams() testscript.Params {
	return testscript.Params{
		Dir:           "testdata",
		UpdateScripts: *update,
		Setup:         setup,
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"exits":     exits,
			"repeat":    repeat,
			"registry":  registry,
			"glue":      glue,
			"serve":     serve,
			"shop":      shop,
			"server":    server,
			"call":      call,
			"escapes":   escapes,
			"keep":      keep,
			"day":       setDay,
			"page":      pageText,
			"container": container,
		},
	}
}

// setup shields a script from the environment of whoever runs the tests.
func setup(env *testscript.Env) error {
	env.Setenv("BIN", bin)
	env.Setenv("PATH", bin+string(os.PathListSeparator)+env.Getenv("PATH"))
	env.Setenv("EVCTL_CACHE", "off")
	env.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	env.Setenv("GIT_CONFIG_SYSTEM", os.DevNull)
	env.Setenv("GIT_CONFIG_COUNT", "1")
	env.Setenv("GIT_CONFIG_KEY_0", "init.defaultBranch")
	env.Setenv("GIT_CONFIG_VALUE_0", "main")
	for _, who := range []string{"AUTHOR", "COMMITTER"} {
		env.Setenv("GIT_"+who+"_NAME", "Test")
		env.Setenv("GIT_"+who+"_EMAIL", "test@example.com")
		env.Setenv("GIT_"+who+"_DATE", "2026-11-01T12:00:00Z")
	}
	return nil
}

// exits CODE PROGRAM ARGS… runs a program that must end with the code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARGS…")
	}
	want, err := strconv.Atoi(args[0])
	ts.Check(err)
	got := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		var exit *exec.ExitError
		if !errors.As(err, &exit) {
			ts.Fatalf("%v", err)
		}
		got = exit.ExitCode()
	}
	if got != want {
		ts.Fatalf("%s exited %d, want %d", args[1], got, want)
	}
}

// keep NAME FILE sets a variable to what a file, or stdout, holds.
func keep(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: keep NAME FILE")
	}
	ts.Setenv(args[0], strings.TrimSpace(ts.ReadFile(args[1])))
}

// day NAME OFFSET sets a variable to the date in UTC that is OFFSET days from today.
func setDay(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: day NAME OFFSET")
	}
	offset, err := strconv.Atoi(args[1])
	ts.Check(err)
	ts.Setenv(args[0], time.Now().UTC().AddDate(0, 0, offset).Format(time.DateOnly))
}

// escapes FILE… fails if a file, or stdout or stderr, holds no escape
// character; negated, if one does.
func escapes(ts *testscript.TestScript, neg bool, args []string) {
	for _, file := range args {
		found := false
		for _, b := range []byte(ts.ReadFile(file)) {
			found = found || b == 0x1b
		}
		if found == neg {
			ts.Fatalf("%s: escape characters: %t", file, found)
		}
	}
}
