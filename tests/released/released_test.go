// Package released checks the two promises of docs/api.md against every release. It asserts
// results, never wording. A folder of testdata holds what one release offered and wrote:
//
//	commands.txt, rules.txt  its commands, flags and rule ids
//	repository.txtar         a repository with its configuration, lock, baseline, exceptions, accepted breaks, bundles, reports, fleet and published evidence
//	scripts/                 what evctl must make of that repository
//	registry.txtar           the server's stores, backup and users file, and the answers that the server gave
//	tables.txtar             the library's tables, with a row in each state
//	steps.txtar              the library's tables, with unfinished operations of named steps
//	versions.txtar           the library's tables, with unfinished operations of a handler with versions
//	steplists.txtar          the steps of a handler, as idempotencytest recorded them
//	producer.txtar           a producer's bundle, and the answers of evctl serve --stdio
//	programs/                a producer for each of the packages for Python, Node.js and Java, and their common output
//	archive.txtar            the archive of a topic, and the checkpoints of a replay
//	examples.txtar           its example services, with the evidence of the probe and of inboxtest
//
// A release has the files of the features that it had. TestRecord, in record_test.go, writes all
// but the scripts and programs, and says how to add a release. Do not edit a recorded file.
package released

import (
	"bytes"
	"encoding/base64"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/tests/support/evctltest"
)

// binary is the path of the evctl under test.
var binary string

func TestMain(m *testing.M) {
	evctltest.Use(func(path string) {
		binary = path
		m.Run()
	})
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// stored returns the paths of a file in each release that has one.
func stored(t *testing.T, name string) []string {
	files := must(filepath.Glob(filepath.Join("testdata", "*", name)))
	if len(files) == 0 {
		t.Fatalf("no release has %s", name)
	}
	return files
}

// eachRelease runs a subtest for each path of [stored].
func eachRelease(t *testing.T, name string, test func(t *testing.T, file string)) {
	t.Parallel()
	for _, file := range stored(t, name) {
		t.Run(filepath.Base(filepath.Dir(file)), func(t *testing.T) {
			t.Parallel()
			test(t, file)
		})
	}
}

// encoded ends the name of a binary file in an archive.
const encoded = ".base64"

// unpack writes the files of an archive below dir, and decodes the binary ones.
func unpack(file, dir string) error {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		return err
	}
	for i, f := range archive.Files {
		if name, ok := strings.CutSuffix(f.Name, encoded); ok {
			archive.Files[i] = txtar.File{Name: name, Data: must(base64.StdEncoding.DecodeString(string(f.Data)))}
		}
	}
	return os.CopyFS(dir, must(txtar.FS(archive)))
}

// command returns a command without the variables of a CI job or a git hook, which describe
// another repository.
func command(dir string, args ...string) *exec.Cmd {
	cmd := exec.Command(args[0], args[1:]...)
	cmd.Dir = dir
	cmd.Env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT") || strings.HasPrefix(v, "CI_") })
	cmd.Env = append(cmd.Env, isolation()...)
	return cmd
}

// isolation returns the variables that keep evctl and git from the user's settings. With this
// author and date, a repository's first commit has the id that its evctl.lock records.
func isolation() []string {
	vars := []string{"EVCTL_CACHE=off", "GIT_CONFIG_GLOBAL=" + os.DevNull, "GIT_CONFIG_SYSTEM=" + os.DevNull}
	for _, role := range []string{"GIT_AUTHOR", "GIT_COMMITTER"} {
		vars = append(vars, role+"_NAME=t", role+"_EMAIL=t@example.com", role+"_DATE=1798233241 +0000")
	}
	return vars
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir string, args ...string) []byte {
	t.Helper()
	var stderr bytes.Buffer
	cmd := command(dir, args...)
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", args, err, out, &stderr)
	}
	return out
}
