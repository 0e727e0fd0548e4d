//go:build unix

package syntax_test

import (
	"fmt"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/internal/python/syntax"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
)

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(text), 0o700); err != nil {
		t.Fatal(err)
	}
}

// reports returns the shell command with which a fake interpreter reports a version.
func reports(minor int) string { return fmt.Sprintf(`printf '\1\0\0\0\%o';`, minor) }

func TestChoiceAndFailureOfTheInterpreter(t *testing.T) {
	type programs = map[string]string
	for want, c := range map[string]struct {
		programs programs
		variable string
		timeout  time.Duration
	}{
		"the PATH has no python3":       {programs: programs{"python3.8": reports(8), "python3-config": ""}},
		"the version is 3.8":            {programs: programs{"python3": reports(8)}},
		"EVCTL_PYTHON names no program": {programs: programs{"python3": reports(12)}, variable: "missing"},
		"own ended":                     {programs: programs{"python3": reports(12), "own": reports(9)}, variable: "own"},
		"python3.12 ended":              {programs: programs{"python3": reports(10), "python3.9": reports(9), "python3.12": reports(12), "python3.13": "exit 127"}},
		"x64/bin/python3 ended":         {programs: programs{"python3.12": reports(12), "Python/3.14.0/x64/bin/python3": reports(14)}},
		"python3 ended":                 {programs: programs{"python3": reports(13), "python3.12": reports(12)}},
		"python3 gave no answer":        {programs: programs{"python3": "exec /bin/sleep 600", "python3.12": reports(12)}, timeout: time.Millisecond},
		"unexpected answer":             {programs: programs{"python3": "echo Welcome"}},
		"no answer within 50ms":         {programs: programs{"python3": reports(12) + "exec /bin/sleep 600"}, timeout: 50 * time.Millisecond},
	} {
		t.Run(want, func(t *testing.T) {
			t.Chdir(t.TempDir())
			write(t, "python3.99", "#!/bin/sh\n"+reports(99))
			bin := t.TempDir()
			for name, text := range c.programs {
				write(t, filepath.Join(bin, name), "#!/bin/sh\n"+text)
			}
			t.Setenv("PATH", ".::"+bin)
			t.Setenv("RUNNER_TOOL_CACHE", bin)
			t.Setenv("EVCTL_PYTHON", c.variable)
			fillsPipe := strings.Repeat("x\n", 100_000)
			_, err := syntax.Parse(t.Context(), numbered(fillsPipe, "y"), []string{"m000.py", "m001.py"}, syntax.Options{Timeout: c.timeout})
			if err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v", err)
			}
		})
	}
}

func TestRestartAndCache(t *testing.T) {
	syntaxtest.NeedPython(t)
	python := filepath.Join(t.TempDir(), "python3")
	t.Setenv("EVCTL_PYTHON", python)
	options := syntax.Options{Cache: diskcache.Open(t.TempDir(), 1<<20)}
	parse := func(paths ...string) []*syntax.File {
		files, err := syntax.Parse(t.Context(), numbered("a()", "b()  # evctl:ignore"), paths, options)
		if err != nil {
			t.Fatal(err)
		}
		return files
	}
	write(t, python, "#!/bin/sh\n"+`[ -e "$0.died" ] && exec python3 "$@"; touch "$0.died";`+reports(12))
	cold := parse("m000.py", "m001.py")
	if cold[0].Gap == nil || cold[1].Gap != nil {
		t.Errorf("gaps %v and %v, want a gap only where the interpreter died", cold[0].Gap, cold[1].Gap)
	}
	if gap := parse("m000.py")[0].Gap; gap != nil {
		t.Errorf("the cache kept the failure %v", gap)
	}
	write(t, python, "#!/bin/sh\nexit 1")
	if warm := parse("m001.py"); !reflect.DeepEqual(warm[0], cold[1]) {
		t.Errorf("the cache gives %v, want %v", warm[0], cold[1])
	}
}

func TestTheRepositoryIsNeverImported(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("PYTHONPATH", dir)
	for _, file := range []string{"ast.py", "sitecustomize.py", "tokenize.py"} {
		write(t, file, "import os\nos._exit(1)\n")
	}
	for _, f := range syntaxtest.Parse(t, os.DirFS(dir)) {
		if len(f.Tree.Body) != 2 {
			t.Errorf("%s: %v", f.Path, f.Gap)
		}
	}
}
