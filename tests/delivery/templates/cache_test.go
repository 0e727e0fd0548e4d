package templates

import (
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/templates"
)

// program writes a shell script, and returns its folder.
func (s *server) program(folder, name, text string) string {
	s.Write(folder, name, "#!/bin/sh\n"+text+"\n")
	if err := os.Chmod(s.Path(folder, name), 0o755); err != nil {
		s.Fatal(err)
	}
	return s.Path(folder)
}

// compiler returns the folder of a go command whose build is a script that runs the binary under test.
func (s *server) compiler() string {
	built := s.program("built", "evctl", fmt.Sprintf(`exec %q "$@"`, evctl))
	return s.program("compiler", "go", fmt.Sprintf(`[ "$2" != GOVERSION ] || { echo "${GO_RELEASE:-go1.26.1}"; exit; }
[ "$1" = build ] || exec %q "$@"
while [ "$1" != -o ]; do shift; done
cp %q/evctl "$2"`, need(s.t, "go"), built))
}

func TestTheActionCachesTheBuildOfAFailedCheck(t *testing.T) {
	s := newServer(t)
	event := pullRequest(s, "string", "shop/orders")
	s.githubCheckout(event, false)
	for _, builds := range []bool{true, false} {
		job := s.action(event, nil)
		verdict(t, "string", job.log, job.code)
		if strings.Contains(job.log, "building") != builds || slices.Contains(job.actions, "actions/setup-go") != builds {
			t.Errorf("want a build: %t, got %q\n%s", builds, job.actions, job.log)
		}
	}
	s.Commit("work", "go.mod", "module shop\n\ngo 1.22\n")
	if job := s.action(event, nil); !strings.Contains(job.log, "building") {
		t.Errorf("the cache ignores the team's Go:\n%s", job.log)
	}
}

const fleetTemplates = "../../../internal/app/platform/templates/"

func TestActionsAreNamedByCommit(t *testing.T) {
	byCommit := regexp.MustCompile(`@[0-9a-f]{40}( # v|\n)`)
	workflows := templates.Workflow(zero) + templates.Nightly(zero) + read(t, fleetTemplates+"github.yml")
	for line := range strings.Lines(workflows + read(t, action+"action.yml")) {
		if strings.Contains(line, "uses:") && !byCommit.MatchString(line) {
			t.Error(line)
		}
	}
}

func TestTheDefaultBranchRunsOnlyACacheThatItCanTrust(t *testing.T) {
	for name, c := range map[string]struct {
		first, second variables
		want          string
	}{
		"same secret":   {first: variables{"EVCTL_CACHE_SECRET": "a"}, second: variables{"EVCTL_CACHE_SECRET": "a"}, want: "from the cache"},
		"unsigned":      {second: variables{"EVCTL_CACHE_SECRET": "a"}, want: "building"},
		"no secret":     {want: "set the masked, protected variable EVCTL_CACHE_SECRET"},
		"not protected": {second: variables{"CI_COMMIT_REF_PROTECTED": "false"}, want: "building"},
		"newer Go":      {second: variables{"GO_RELEASE": "go1.27.0"}, want: "building"},
		"older Go":      {first: variables{"GO_RELEASE": "go1.27.0"}, want: "from the cache"},
		"other pin":     {second: variables{"EVCTL_PIN": "HEAD"}, want: "building"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(t)
			_, tip := s.mergeRegistry()
			path := s.image(s.compiler() + "/go")
			job := func(settings variables) (string, int) {
				v := variables{"PATH": path, "EVCTL_GIT_URL": s.Path("origin"), "CI_COMMIT_REF_PROTECTED": "true"}
				maps.Copy(v, settings)
				maps.Copy(v, onMain("push", tip, tip))
				_, log, code := s.gitlab(v, "evctl")
				return log, code
			}
			job(c.first)
			s.Git("work", "clean", "-qf", "evctl-*")
			s.Git("work", "remote", "remove", "origin") // the next checkout adds it
			if log, code := job(c.second); code != 0 || !strings.Contains(log, c.want) {
				t.Errorf("exit code %d\n%s", code, log)
			}
		})
	}
}

func TestGitLabRestoresNoCacheForTheJobThatRegistersSchemas(t *testing.T) {
	if !regexp.MustCompile(`\nevctl-push:\n(  .*\n)*  cache: \[\]\n`).MatchString(templates.GitLab("main")) {
		t.Error("evctl-push lacks cache: []")
	}
}

func TestOnlyAJobWithTheSecretCanNameItsGitLabCache(t *testing.T) {
	if !regexp.MustCompile(`\n    key: .*\$EVCTL_CACHE_SECRET\n`).MatchString(templates.GitLab("main")) {
		t.Error("the cache's key lacks the secret")
	}
}

func TestTheFleetOnGitLabRestoresOnlyWhatItSigned(t *testing.T) {
	s := newServer(t)
	s.Repo("platform")
	if out, err := run(t, s.Path("platform"), nil, evctl, "fleet", "init", "--ci", "gitlab", s.Path("origin")); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s.Git("platform", "add", "-A")
	v := variables{"CI_COMMIT_SHA": s.Commit("platform", "README", "fleet"), "CI_REPOSITORY_URL": s.Path("platform"),
		"CI_PROJECT_URL": s.Path("platform") + "/", "CI_SERVER_URL": "http://localhost", "EVCTL_REPORTS_TOKEN": "a", "EVCTL_CACHE_SECRET": "a",
		"PATH": s.image(s.compiler() + "/go"), "EVCTL_GIT_URL": s.Path("origin"), "EVCTL_PIN": "main"}
	s.Git("platform", "clone", "-q", ".", s.Path("work"))
	job := parse[map[string]struct {
		Before []string `yaml:"before_script"`
		Script []string
	}](t, read(t, s.Path("work/.gitlab-ci.yml")))["evctl-fleet"]
	for _, night := range []struct {
		before, want string
		fails        bool
	}{
		{want: "building"},
		{want: "from the cache"},
		{before: "tar -rf .evctl-cache.tar README", want: "building"},
		{before: "EVCTL_REPORTS_TOKEN=b CI_PROJECT_URL=missing", want: "building", fails: true},
		{before: "EVCTL_REPORTS_TOKEN=b", want: "from the cache"},
	} {
		for _, file := range []string{"fleet.sh", ".git/hooks/pre-push", ".evctl-cache/binary/evctl"} {
			s.program("work", file, "echo planted")
		}
		log, code := s.script(v, night.before+"\n"+strings.Join(slices.Concat(job.Before, job.Script), "\n"))
		if (code != 0) != night.fails || !strings.Contains(log, night.want) || strings.Contains(log, "planted") {
			t.Errorf("%+v: exit code %d\n%s", night, code, log)
		}
	}
}

func TestACommittedCacheStopsTheJob(t *testing.T) {
	for name, job := range installingJobs {
		s := newServer(t)
		s.tip = s.Commit("origin", ".evctl-cache/binary/evctl", "a program")
		if log, code := job(s, variables{"PATH": s.image(evctl)}); code == 0 || !strings.Contains(log, ".evctl-cache is committed") {
			t.Errorf("%s: exit code %d\n%s", name, code, log)
		}
	}
}

func TestTheFleetKeepsItsLintCache(t *testing.T) {
	s := newServer(t)
	s.addModule()
	v := variables{"PATH": pathWithEvctl(), "EVCTL_CACHE": ""}
	log, code := installingJobs["fleet"](s, v)
	if code != 0 || len(lintEntries(s.Path("work/.evctl-cache/evctl"))) == 0 {
		t.Errorf("exit code %d, and want entries of lint\n%s", code, log)
	}
}

func TestGitLabTakesTheGoOfGoMod(t *testing.T) {
	s := newServer(t)
	s.Commit("origin", "a/go.mod", "module a\n\ngo 1.99.0\n", "b/go.mod", "module b\n\ngo 1.22\n")
	// The go command looks for a toolchain on PATH before it downloads one.
	root := "echo " + s.Path("newer")
	toolchains := s.program("toolchains", "go1.99.0", root)
	newer := s.program("newer/bin", "go", root)
	v := onMain("schedule", zero, s.Git("origin", "rev-parse", "main"))
	maps.Copy(v, variables{"PATH": toolchains + ":" + pathWithEvctl(), "GOTOOLCHAIN": "local", "GOPROXY": "off", "EVCTL_PROBE": "command -v go"})
	if _, log, _ := s.gitlab(v, "evctl-report"); !strings.Contains(log, newer+"/go\n") {
		t.Error(log)
	}
}
