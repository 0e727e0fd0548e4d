package journey

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/rogpeppe/go-internal/testscript"
)

// advice returns the first match of a pattern in the last output, with its placeholders filled in.
// If the pattern has a group, only that group counts.
func advice(ts *testscript.TestScript, pattern string, values []string) string {
	output := ts.ReadFile("stdout") + ts.ReadFile("stderr")
	match := regexp.MustCompile("(?m)" + pattern).FindStringSubmatch(output)
	if match == nil {
		ts.Fatalf("the last output advises nothing like %#q", pattern)
	}
	text := match[len(match)-1]
	for _, pair := range values {
		placeholder, value, _ := strings.Cut(pair, "=")
		text = replace(ts, text, placeholder, value)
	}
	ts.Logf("advice: %s", text)
	return text
}

func replace(ts *testscript.TestScript, text, old, value string) string {
	if !strings.Contains(text, old) {
		ts.Fatalf("found no %q in:\n%s", old, text)
	}
	return strings.Replace(text, old, value, 1)
}

func follow(ts *testscript.TestScript, stopped bool, args []string) {
	command := advice(ts, args[0], args[1:])
	if hasFindings(ts, ts.Exec("sh", "-c", command)) != stopped {
		ts.Fatalf("stopped: %t, want %t", !stopped, stopped)
	}
}

// hasFindings reports whether a command ended with exit code 1. Any other failure ends the test.
func hasFindings(ts *testscript.TestScript, err error) bool {
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 1 {
		return true
	}
	ts.Check(err)
	return false
}

func paste(ts *testscript.TestScript, _ bool, args []string) {
	text := ts.ReadFile(args[0]) + advice(ts, args[1], args[2:]) + "\n"
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
}

// declare takes the key from evctl, as a path below spec, and the value from the team.
func declare(ts *testscript.TestScript, _ bool, args []string) {
	const file = "contract.yaml"
	var contract map[string]any
	var value any
	ts.Check(yaml.Unmarshal([]byte(ts.ReadFile(file)), &contract))
	ts.Check(yaml.Unmarshal([]byte(args[1]), &value))
	path := "spec." + strings.TrimPrefix(advice(ts, args[0], nil), "spec.")
	text, err := yaml.Marshal(with(contract, path, value))
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(file), text, 0o600))
}

// with returns a mapping with a value at a path of keys.
func with(mapping any, path string, value any) map[string]any {
	entries, _ := mapping.(map[string]any)
	if entries == nil {
		entries = map[string]any{}
	}
	key, rest, nested := strings.Cut(path, ".")
	if nested {
		value = with(entries[key], rest, value)
	}
	entries[key] = value
	return entries
}

func keep(ts *testscript.TestScript, _ bool, args []string) {
	ts.Setenv(args[0], advice(ts, args[1], nil))
}

func edit(ts *testscript.TestScript, _ bool, args []string) {
	text := replace(ts, ts.ReadFile(args[0]), args[1], args[2])
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(text), 0o600))
}

func manual(ts *testscript.TestScript, _ bool, args []string) {
	fmt.Fprint(ts.Stdout(), ts.ReadFile(filepath.Join(ts.Getenv("SOURCE"), "docs", args[0])))
}
