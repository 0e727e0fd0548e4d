package templates

import (
	"cmp"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/tests/support/cijob"
)

// variables are the predefined variables of a pipeline, by GitLab's reference.
type variables = map[string]string

func mergeRequest(s *server, sha, project string) variables {
	return variables{"CI_PIPELINE_SOURCE": "merge_request_event", "CI_COMMIT_SHA": sha, "CI_COMMIT_BEFORE_SHA": zero,
		"CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "main", "CI_MERGE_REQUEST_DIFF_BASE_SHA": s.tip,
		"CI_MERGE_REQUEST_PROJECT_ID": "1", "CI_MERGE_REQUEST_SOURCE_PROJECT_ID": project}
}

func onMain(source, before, sha string) variables {
	return variables{"CI_PIPELINE_SOURCE": source, "CI_COMMIT_BRANCH": "main", "CI_COMMIT_SHA": sha, "CI_COMMIT_BEFORE_SHA": before}
}

func TestGitLabEvents(t *testing.T) {
	for name, event := range map[string]func(s *server, amount string) variables{
		"merge request": func(s *server, amount string) variables {
			return mergeRequest(s, s.change("topic", "main", amount), "1")
		},
		"fork": func(s *server, amount string) variables {
			return mergeRequest(s, s.change("main", "main", amount), "2")
		},
		"merged results": func(s *server, amount string) variables {
			target := s.Commit("origin", "NEWS", "main moves on")
			v := mergeRequest(s, s.merge("refs/merge-requests/1/merge", s.change("topic", s.tip, amount)), "1")
			v["CI_MERGE_REQUEST_TARGET_BRANCH_SHA"] = target
			return v
		},
		"push of several commits": func(s *server, amount string) variables {
			return onMain("push", s.tip, s.change("main", "main", amount))
		},
		"force push": func(s *server, amount string) variables {
			return onMain("push", s.tip, s.change("main", "main~1", amount))
		},
		"push that another follows": func(s *server, amount string) variables {
			sha := s.change("main", "main", amount)
			s.Commit("origin", "NEWS", "main moves on")
			return onMain("push", s.tip, sha)
		},
		"schedule": func(s *server, amount string) variables {
			return onMain("schedule", zero, s.change("main", "main", amount))
		},
	} {
		for _, amount := range []string{"long", "string"} {
			t.Run(name+"/"+amount, func(t *testing.T) {
				s := newServer(t)
				v := event(s, amount)
				job, want := "evctl", []string{"evctl"}
				if name == "schedule" {
					job, want = "evctl-nightly", []string{"evctl-nightly", "evctl-report", "evctl-schedule"}
				}
				jobs, log, code := s.gitlab(v, job)
				verdict(t, amount, log, code)
				if !slices.Equal(jobs, want) || (v["EVCTL_FORK_ARGS"] == "--offline") != (name == "fork") {
					t.Errorf("the pipeline has the jobs %v, want %v, and the variables %v", jobs, want, v)
				}
				if job == "evctl" && strings.Contains(read(t, s.Path("work", "evctl-codequality.json")), breakage) != (code == 1) {
					t.Error("the Code Quality report differs from the verdict")
				}
			})
		}
	}
}

// A job waits for the earlier stages, and gets their artifacts.
func TestNightlyJobsLeaveTheTeamsJobsAlone(t *testing.T) {
	for _, text := range []string{templates.GitLab("main"), read(t, fleetTemplates+"gitlab.yml")} {
		definitions := parse[map[string]struct {
			Stage   string
			Needs   *[]string
			MayFail bool `yaml:"allow_failure"`
		}](t, text)
		v := onMain("schedule", zero, zero)
		maps.Copy(v, variables{"CI_DEFAULT_BRANCH": "main", "EVCTL_PAGES": "true", "EVCTL_EVIDENCE": "true"})
		starts := false
		for _, job := range cijob.GitLab(t, text, v) {
			d := definitions[job.Name]
			isEarly := d.Stage != ".post"
			starts = starts || isEarly
			if d.Needs == nil || d.MayFail != isEarly || isEarly && len(job.Artifacts) > 0 {
				t.Errorf("%s: %+v, artifacts %v", job.Name, d, job.Artifacts)
			}
		}
		if !starts {
			t.Error("all jobs are in .post, so GitLab starts no pipeline")
		}
	}
}

func TestTheChecksArtifactLeavesGitClean(t *testing.T) {
	s := newServer(t)
	v := onMain("push", s.tip, s.change("main", "main", "long"))
	s.gitlab(v, "evctl")
	for _, path := range cijob.GitLab(t, templates.GitLab("main"), v)[0].Artifacts {
		if status := s.Git("work", "status", "--porcelain", "--ignored", path); !strings.HasPrefix(status, "!!") {
			t.Errorf("git does not ignore %s: %q", path, status)
		}
	}
}

// newBranchServer has the jobs that init writes for a team with only branch pipelines.
func newBranchServer(t *testing.T) *server {
	s := newServer(t)
	s.Repo("team")
	s.Commit("team", ".gitlab-ci.yml", "tests: {script: [make test]}\n")
	if out, err := run(t, s.Path("team"), nil, evctl, "init"); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s.jobs = read(t, s.Path("team", ".gitlab/evctl.gitlab-ci.yml"))
	return s
}

func TestABranchPipelineTakesTheNamedBase(t *testing.T) {
	s := newBranchServer(t)
	s.change("develop", "main", "long")
	s.Git("origin", "checkout", "-q", "-b", "topic")
	sha := s.Commit("origin", "paid.avsc", record("long", note+`,{"name":"tax","type":"string","default":""}`))
	v := onMain("push", zero, sha)
	v["CI_COMMIT_BRANCH"], v["EVCTL_BASE_BRANCH"] = "topic", "develop"
	_, log, code := s.gitlab(v, "evctl")
	verdict(t, "string", log, code)
}

func TestABranchPipelineFindsItsBaseAndItsRequest(t *testing.T) {
	s := newBranchServer(t)
	f := newForge(t, true)
	sha := s.change("topic", "main", "string")
	v := onMain("push", s.Git("origin", "rev-parse", sha+"~1"), sha)
	maps.Copy(v, variables{"CI_COMMIT_BRANCH": "topic", "CI_PROJECT_ID": "1", "CI_PROJECT_PATH": "shop/orders",
		"CI_OPEN_MERGE_REQUESTS": "shop/orders!1", "EVCTL_COMMENT_TOKEN": "dummy"})
	_, log, code := s.gitlab(v, "evctl")
	verdict(t, "string", log, code)
	f.want(t, "`paid`: breaking", log)
}

func TestGitLabDownloadsGoModulesIntoItsCache(t *testing.T) {
	s := newServer(t)
	dependency := s.addModule()
	s.Setenv("EVCTL_CACHE", "")
	pushed := onMain("push", s.tip, s.Git("origin", "rev-parse", "main"))
	_, log, code := s.gitlab(maps.Clone(pushed), "evctl")
	if _, err := os.Stat(s.Path("work", ".evctl-cache/go", dependency)); err != nil || code != 0 || strings.Contains(log, "lint/incomplete") {
		t.Errorf("exit code %d, %v\n%s", code, err, log)
	}

	// The next job finds all entries of lint, and so adds none.
	cache := s.Path("work", ".evctl-cache/evctl")
	first := lintEntries(cache)
	s.Git("work", "remote", "remove", "origin") // the next checkout adds it
	_, log, code = s.gitlab(pushed, "evctl")
	if second := lintEntries(cache); code != 0 || len(first) == 0 || !slices.Equal(first, second) {
		t.Errorf("exit code %d, %d entries, and then %d\n%s", code, len(first), len(second), log)
	}
}

// lintEntries returns the files that lint has stored in evctl's cache folder.
func lintEntries(cache string) []string {
	files, _ := filepath.Glob(filepath.Join(cache, "lint/*/*")) // the pattern is valid
	return files
}

// gitlab lists the jobs of a pipeline and runs one, with a restored cache that
// holds a broken schema. It adds the variables that the job gets to v.
func (s *server) gitlab(v variables, name string) (jobs []string, log string, code int) {
	v["PATH"] = cmp.Or(v["PATH"], pathWithEvctl())
	maps.Copy(v, variables{"GITLAB_CI": "true", "CI_DEFAULT_BRANCH": "main", "CI_PROJECT_DIR": s.Path("work")})
	var chosen cijob.Job
	for _, job := range cijob.GitLab(s.t, cmp.Or(s.jobs, templates.GitLab("main")), v) {
		jobs = append(jobs, job.Name)
		if job.Name == name {
			chosen = job
		}
	}
	if chosen.Name == "" {
		return jobs, "the pipeline has no job " + name, -1
	}
	maps.Copy(v, chosen.Variables)
	if v["GIT_DEPTH"] != "0" {
		s.Fatal("the job does not clone the whole history")
	}
	branch := cmp.Or(v["CI_COMMIT_BRANCH"], "*") // a branch pipeline may get no other branch
	s.checkout(v["CI_COMMIT_SHA"], "+refs/heads/"+branch+":refs/remotes/origin/"+branch, "+"+v["CI_COMMIT_SHA"]+":refs/pipelines/1")
	s.Write("work", ".evctl-cache/go/pkg/mod/other/broken.avsc", "{")

	log, code = s.script(v, chosen.Script)
	s.script(v, chosen.After)
	discards := v["CI_COMMIT_REF_PROTECTED"] == "false"
	if _, err := os.Stat(s.Path("work", ".evctl-cache/go/pkg/mod/other")); err != nil && !discards {
		s.Errorf("the cache is not put back: %v", err)
	}
	return jobs, log, code
}
