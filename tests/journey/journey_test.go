// Package journey follows evctl's advice from one use to the next. A producer, a consumer, a service with
// an API and a platform team start without evctl, and share one server that plays GitLab.
//
// The chapters in testdata form one script, in the order of their names. A chapter writes only
// what people write, such as code. Everything else comes from evctl, through these commands:
//
//	follow PATTERN [PLACEHOLDER=VALUE…]       run the command that the last output advises
//	paste FILE PATTERN [PLACEHOLDER=VALUE…]   append the lines that the last output advises
//	declare PATTERN VALUE                     set the key of contract.yaml that the last output names
//	keep NAME PATTERN                         set a variable to a part of the last output
//	manual PAGE                               make a page of docs the last output
//	report FILE                               make a file that the fleet has published the last output
//	edit FILE OLD NEW                         replace a text
//	host NAME                                 make the folder NAME a repository on the server
//	serve NAME                                start the service refunds, and set a variable to its URL
//	propose BRANCH                            commit without the hook, push, and run the jobs that guard the merge
//	merge                                     squash the branch into main, push, and run main's jobs
//	night                                     run the scheduled jobs
//	deploy BUILD                              start or restart the Python producer in the folder BUILD
//	produce BUILD VERSION                     require that it sends a record of that version, and refuses cut ones
//
// With "!", follow and the commands that run jobs require exit code 1: a finding, and no other failure.
//
// The chapter in testdata/serializer stands alone, because it needs confluent-kafka and runs several times.
// The chapters in testdata/company form a script of their own.
package journey

import (
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/tests/support/evctltest"
)

func TestJourney(t *testing.T) {
	play(t, joinChapters(t, "testdata/*.txtar", txtar.Archive{}))
}

// play runs a script against a new server, with further environment variables.
func play(t *testing.T, script string, settings ...string) {
	if runtime.GOOS != "linux" {
		t.Skip("the server's certificate is trusted through SSL_CERT_FILE, which needs Linux")
	}
	server := newServer(t)
	running := deployments{}
	variables := slices.Concat(environment(t), server.environment(), settings)
	testscript.Run(t, testscript.Params{
		Files: []string{script},
		Setup: func(env *testscript.Env) error {
			env.Vars = append(env.Vars, variables...)
			return nil
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"follow": follow, "paste": paste, "declare": declare, "keep": keep, "manual": manual, "edit": edit,
			"host": server.host, "serve": serve, "propose": propose, "merge": merge, "night": night, "report": server.report,
			"deploy": running.deploy, "produce": running.produce,
		},
	})
}

// joinChapters writes the one script, with the commands of afterEach after every chapter, and returns its path.
func joinChapters(t *testing.T, glob string, afterEach txtar.Archive) string {
	files, err := filepath.Glob(glob)
	if err != nil || len(files) == 0 {
		t.Fatalf("found no chapters: %v", err)
	}
	whole := txtar.Archive{Files: afterEach.Files}
	for _, file := range files {
		chapter, err := txtar.ParseFile(file)
		if err != nil {
			t.Fatal(err)
		}
		whole.Comment = slices.Concat(whole.Comment, chapter.Comment, afterEach.Comment)
		whole.Files = append(whole.Files, chapter.Files...)
	}
	script := filepath.Join(t.TempDir(), "chapters.txtar")
	if err := os.WriteFile(script, txtar.Format(&whole), 0o600); err != nil {
		t.Fatal(err)
	}
	return script
}

// environment has evctl, an author for git, and Go's caches without network.
func environment(t *testing.T) []string {
	source, err := filepath.Abs("../..")
	if err != nil {
		t.Fatal(err)
	}
	variables := []string{
		"PATH=" + filepath.Dir(evctltest.Path(t)) + ":" + os.Getenv("PATH"), "HOME=" + t.TempDir(), "SOURCE=" + source,
		"EVCTL_CACHE=" + t.TempDir(), "GOPROXY=off", "CGO_ENABLED=0", "GIT_CONFIG_NOSYSTEM=1",
		"GIT_AUTHOR_NAME=t", "GIT_AUTHOR_EMAIL=t@example.com", "GIT_COMMITTER_NAME=t", "GIT_COMMITTER_EMAIL=t@example.com",
	}
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		value, err := exec.Command("go", "env", name).Output()
		if err != nil {
			t.Fatal(err)
		}
		variables = append(variables, name+"="+strings.TrimSpace(string(value)))
	}
	return variables
}
