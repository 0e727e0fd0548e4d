package templates

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/templates"
)

// installingJobs are the jobs that get evctl without the action. The variables are the project's.
var installingJobs = map[string]func(s *server, v variables) (log string, code int){
	"gitlab": func(s *server, v variables) (string, int) {
		maps.Copy(v, onMain("push", s.tip, s.Git("origin", "rev-parse", "main")))
		_, log, code := s.gitlab(v, "evctl")
		return log, code
	},
	"fleet": func(s *server, v variables) (string, int) {
		s.Repo("platform")
		s.checkout(s.tip, "main")
		s.Git("work", "remote", "set-url", "origin", s.Path("platform"))
		if out, err := run(s.t, s.Path("work"), nil, evctl, "fleet", "init", s.Path("origin")); err != nil {
			s.Fatalf("%v\n%s", err, out)
		}
		return s.script(v, "sh fleet.sh http://localhost")
	},
}

func TestJobsBuildThePinnedVersionFromGit(t *testing.T) {
	const program = "package main\n\nfunc main() { println(%q) }\n"
	goCommand := goWithWarmCache(t)
	for name, job := range installingJobs {
		for _, kind := range []string{"tag", "commit", "short commit", "unknown"} {
			t.Run(name+"/"+kind, func(t *testing.T) {
				s := newServer(t)
				s.Repo("source")
				commit := s.Commit("source", "go.mod", "module example.com/evctl\n", "cmd/evctl/main.go", fmt.Sprintf(program, "the pinned evctl"))
				s.Git("source", "tag", "v1.2.3")
				s.Commit("source", "cmd/evctl/main.go", fmt.Sprintf(program, "a later evctl"))
				pins := variables{"tag": "v1.2.3", "commit": commit, "short commit": commit[:7], "unknown": "v9.9.9"}

				log, code := job(s, variables{"PATH": s.image(goCommand), "GOPROXY": "off",
					"EVCTL_GIT_URL": "file://" + s.Path("source"), "EVCTL_PIN": pins[kind]})
				works := kind != "unknown"
				if (code == 0) != works || strings.Contains(log, "the pinned evctl") != works || strings.Contains(log, "a later evctl") {
					t.Errorf("exit code %d\n%s", code, log)
				}
			})
		}
	}
}

func TestJobsInAnImageWithoutGo(t *testing.T) {
	for name, job := range installingJobs {
		t.Run(name+"/schemas", func(t *testing.T) {
			s := newServer(t)
			s.change("main", "main", "long")
			if log, code := job(s, variables{"PATH": s.image(evctl)}); code != 0 {
				t.Errorf("exit code %d\n%s", code, log)
			}
		})
		t.Run(name+"/Go code", func(t *testing.T) {
			s := newServer(t)
			s.addModule()
			if log, code := job(s, variables{"PATH": s.image(evctl)}); code == 0 || !strings.Contains(log, "no go command in PATH") {
				t.Errorf("exit code %d\n%s", code, log)
			}
		})
	}
}

func TestAVariableNamesTheImageOfEachGitLabJob(t *testing.T) {
	dir := t.TempDir()
	if out, err := run(t, dir, nil, evctl, "fleet", "init", "--ci", "gitlab", "../orders"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	jobs := parse[map[string]struct {
		Extends, Image string
		Variables      variables
	}](t, templates.GitLab("v1.2.3")+read(t, dir+"/.gitlab-ci.yml"))
	for name, job := range jobs {
		if job.Extends == "" && (job.Image != "$EVCTL_IMAGE" || job.Variables["EVCTL_IMAGE"] == "") {
			t.Errorf("%s: %+v", name, job)
		}
	}
}

// image returns a PATH with the given programs, git, a shell and the usual tools.
func (s *server) image(programs ...string) string {
	folder := s.t.TempDir()
	for _, name := range []string{"git", "sh", "date", "dirname", "mkdir", "mktemp", "mv", "rm",
		"awk", "cat", "chmod", "cp", "cut", "gzip", "ln", "sed", "sha256sum", "tar", "tr", "uname"} {
		programs = append(programs, need(s.t, name))
	}
	for _, program := range programs {
		if err := os.Symlink(program, filepath.Join(folder, filepath.Base(program))); err != nil {
			s.Fatal(err)
		}
	}
	return folder
}

// goWithWarmCache returns a go command that ignores the job's empty build cache, which would compile the runtime again.
func goWithWarmCache(t *testing.T) string {
	out, err := run(t, ".", nil, "go", "env", "GOCACHE", "GOROOT")
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	cache, root, _ := strings.Cut(strings.TrimSpace(out), "\n")
	script := fmt.Sprintf("#!/bin/sh\nGOCACHE=%q exec %q \"$@\"\n", cache, root+"/bin/go")
	command := filepath.Join(t.TempDir(), "go")
	if err := os.WriteFile(command, []byte(script), 0o755); err != nil {
		t.Fatal(err)
	}
	return command
}

// pathWithEvctl returns the PATH of a runner that has the binary under test.
func pathWithEvctl() string {
	return filepath.Dir(evctl) + string(os.PathListSeparator) + os.Getenv("PATH")
}
