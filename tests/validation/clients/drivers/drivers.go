// Package drivers prepares the programs testdata/drive.py, drive.js and Drive.java of tests/validation/clients.
// Each program uses the public API of one language's package, and has these commands:
//
//	verdicts BUNDLE              prints "valid", "invalid RULE POINTER" or "unchecked" for each line
//	send BUNDLE BROKER [CLIENT]  sends each line to Kafka, and prints "sent" in place of "valid"
//	repeat BUNDLE N              validates one line N times, and waits for the child to end
//	envelopes BUNDLE             prints three built events in base64
//
// An input line has fields between tabs: topic, key, value, then the name and value of each header.
// Keys and values are base64. "-" is null, and the key "?" is unknown.
// For verdicts, the variable DRIVER_REGISTRY may name a registry beside the bundle.
package drivers

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A Language is the package for one language. Its functions skip a test that lacks a tool.
type Language struct {
	Name string
	// FromSource uses the library in the checkout, with the given evctl.
	FromSource func(t testing.TB, evctl string) Driver
	// FromRelease installs the package from the folder of make dist, outside the checkout.
	// Neither Go nor evctl is on the PATH, so the package must find its own binary.
	FromRelease func(t testing.TB, dist string) Driver
	// UnitTests returns the command that runs the library's own tests.
	UnitTests func(t testing.TB, evctl string) *exec.Cmd
}

func Languages() []Language {
	return []Language{
		{"python", pythonFromSource, pythonFromRelease, pythonUnitTests},
		{"node", nodeFromSource, nodeFromRelease, nodeUnitTests},
		{"java", javaFromSource, javaFromRelease, javaUnitTests},
	}
}

// A Driver is a program with its first arguments.
type Driver struct {
	Args []string
	Env  []string // added to the test's environment
	Dir  string
}

func (d Driver) Command(args ...string) *exec.Cmd {
	cmd := exec.Command(d.Args[0], slices.Concat(d.Args[1:], args)...)
	cmd.Dir = d.Dir
	cmd.Env = append(os.Environ(), d.Env...)
	return cmd
}

// Lines runs a command that must succeed, and returns the lines of its output.
func (d Driver) Lines(t testing.TB, input string, args ...string) []string {
	t.Helper()
	cmd := d.Command(args...)
	cmd.Stdin = strings.NewReader(input)
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
	return strings.Split(strings.TrimSuffix(string(out), "\n"), "\n")
}
