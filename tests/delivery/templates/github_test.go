package templates

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/tests/support/cijob"
)

type step struct {
	ID, If, Uses, Run string
	Env               map[string]string
	With              map[string]any
}

type workflow struct {
	On   map[string]any
	Jobs map[string]struct{ Steps []step }
}

// A githubEvent is what GitHub's reference of events gives a workflow.
type githubEvent struct{ name, ref, sha, baseRef, payload string }

func pullRequest(s *server, amount, from string) githubEvent {
	head := s.change("topic", "main", amount)
	sha := s.merge("refs/pull/1/merge", head)
	return githubEvent{"pull_request", "refs/pull/1/merge", sha, "main", fmt.Sprintf(
		`{"pull_request":{"number":1,"base":{"sha":%q},"head":{"sha":%q,"repo":{"fork":true,"full_name":%q}}}}`, s.tip, head, from)}
}

func push(ref, before, after string) githubEvent {
	return githubEvent{"push", ref, after, "", fmt.Sprintf(`{"ref":%q,"before":%q,"after":%q,"repository":{"default_branch":"main"}}`, ref, before, after)}
}

func TestGitHubEvents(t *testing.T) {
	for name, event := range map[string]func(s *server, amount string) githubEvent{
		"pull request": func(s *server, amount string) githubEvent { return pullRequest(s, amount, "shop/orders") },
		"fork":         func(s *server, amount string) githubEvent { return pullRequest(s, amount, "guest/orders") },
		"push of several commits": func(s *server, amount string) githubEvent {
			return push("refs/heads/main", s.tip, s.change("main", "main", amount))
		},
		"force push": func(s *server, amount string) githubEvent {
			return push("refs/heads/main", s.tip, s.change("main", "main~1", amount))
		},
		"new branch": func(s *server, amount string) githubEvent {
			return push("refs/heads/master", zero, s.change("master", "main", amount))
		},
		"merge queue": func(s *server, amount string) githubEvent {
			const ref = "refs/heads/gh-readonly-queue/main/pr-1"
			sha := s.merge(ref, s.change("topic", "main", amount))
			return githubEvent{"merge_group", ref, sha, "", fmt.Sprintf(`{"merge_group":{"base_ref":"refs/heads/main","base_sha":%q}}`, s.tip)}
		},
		"schedule": func(s *server, amount string) githubEvent {
			return githubEvent{"schedule", "refs/heads/main", s.change("main", "main", amount), "", `{"schedule":"17 3 * * *"}`}
		},
	} {
		// The shallow checkout is that of a workflow without fetch-depth.
		for _, c := range []struct {
			amount  string
			shallow bool
		}{{"long", false}, {"string", false}, {"long", true}, {"string", true}} {
			t.Run(fmt.Sprintf("%s/%s/shallow=%v", name, c.amount, c.shallow), func(t *testing.T) {
				s := newServer(t)
				job := s.github(event(s, c.amount), "check", c.shallow)
				verdict(t, c.amount, job.log, job.code)
				if uploads := name != "fork" && name != "merge queue"; (job.sarif != "") != uploads || uploads && strings.Contains(job.sarif, breakage) != (job.code == 1) {
					t.Errorf("uploaded %q", job.sarif)
				}
				if strings.Contains(job.log, "from a fork") != (name == "fork") {
					t.Errorf("only a fork runs without the remote registry:\n%s", job.log)
				}
				if left := s.Git("work", "status", "--porcelain", "--ignored"); left != "" {
					t.Errorf("the job leaves in the checkout:\n%s", left)
				}
			})
		}
	}
}

func TestAPrivateRepositoryUploadsOnlyWhenAsked(t *testing.T) {
	for _, c := range []struct {
		variable      string
		uploads, says bool
	}{{"", false, true}, {"true", true, false}, {"false", false, false}} {
		s := newServer(t)
		s.contexts = map[string]string{"github.event.repository.visibility": "private", "vars.EVCTL_SARIF": c.variable}
		job := s.github(pullRequest(s, "string", "shop/orders"), "check", false)
		verdict(t, "string", job.log, job.code)
		if (job.sarif != "") != c.uploads || strings.Contains(job.log, "not uploaded") != c.says || !strings.Contains(job.log, "::error") {
			t.Errorf("EVCTL_SARIF=%s: uploaded %q\n%s", c.variable, job.sarif, job.log)
		}
	}
}

func TestNoFailureIsHidden(t *testing.T) {
	// This job checks nothing, and a fault of its runner must not block a deploy.
	emptyJob := regexp.MustCompile(`\nevctl-schedule:\n(  .*\n)*  script: \["true"\]\n`)
	gitLab := emptyJob.ReplaceAllString(templates.GitLab("v1.2.3"), "\n")
	for _, text := range []string{templates.Workflow("v1.2.3"), templates.Nightly("v1.2.3"), gitLab, templates.Hook(), read(t, action+"action.yml")} {
		for _, word := range []string{"continue-on-error", "allow_failure", "@main", "@latest"} {
			if strings.Contains(text, word) {
				t.Errorf("found %s in\n%s", word, text)
			}
		}
		if strings.Contains(text, "security-events: write") && !strings.Contains(text, "actions: read") {
			t.Errorf("the upload lacks actions: read in\n%s", text)
		}
	}
}

func TestGitHubWritesTheDashboard(t *testing.T) {
	s := newServer(t)
	if job := s.github(githubEvent{"schedule", "refs/heads/main", s.tip, "", `{}`}, "report", false); job.code != 0 {
		t.Fatalf("exit code %d\n%s", job.code, job.log)
	}
	if page := read(t, s.Path("work", "evctl-dashboard/index.html")); !strings.Contains(page, "<html") {
		t.Errorf("got %q", page)
	}
}

func TestGitHubDownloadsGoModulesAndKeepsTheCache(t *testing.T) {
	s := newServer(t)
	dependency := s.addModule()
	s.Setenv("HOME", s.Path("home"))
	s.Setenv("XDG_CACHE_HOME", "")
	s.Setenv("EVCTL_CACHE", "")
	job := s.github(push("refs/heads/main", s.tip, s.Git("origin", "rev-parse", "main")), "check", false)
	if _, err := os.Stat(s.Path("gopath", dependency)); err != nil || job.code != 0 || strings.Contains(job.log, "lint/incomplete") {
		t.Errorf("exit code %d, %v\n%s", job.code, err, job.log)
	}
	isFilled := func(cache string) bool { return len(lintEntries(strings.Replace(cache, "~", s.Path("home"), 1))) > 0 }
	if !slices.ContainsFunc(job.caches, isFilled) {
		t.Errorf("lint's entries are in none of %q", job.caches)
	}
}

func TestWaivedFindingsOpenNoAlerts(t *testing.T) {
	s := newServer(t)
	s.change("main", "main", "string")
	check := func(args ...string) string {
		out, err := run(t, s.Path("origin"), nil, evctl, append([]string{"check", "--all"}, args...)...)
		if err != nil {
			t.Fatalf("%v\n%s", err, out)
		}
		return out
	}
	check("--baseline", "write")
	s.Commit("origin")
	sha := s.Commit("origin")
	for format, want := range map[string]bool{"json": true, "sarif": true, "github": false, "gitlab": false, "rdjson": false} {
		if out := check("-f", format); strings.Contains(out, breakage) != want {
			t.Errorf("%s: the waived finding is listed: %v, want %v\n%s", format, !want, want, out)
		}
	}
	job := s.github(githubEvent{"schedule", "refs/heads/main", sha, "", `{}`}, "check", false)
	if job.code != 0 || job.sarif == "" || strings.Contains(job.sarif, breakage) || strings.Contains(job.log, "::error") {
		t.Errorf("exit code %d\n%s\nuploaded %s", job.code, job.log, job.sarif)
	}
}

func TestLaterStepsCanCallEvctl(t *testing.T) {
	s := newServer(t)
	s.github(push("refs/heads/main", s.tip, s.change("main", "main", "long")), "check", false)
	folder := strings.TrimSpace(read(t, s.Path("temp/path")))
	if log, code := s.script(variables{"ADDED": folder}, `PATH=$ADDED evctl --version`); code != 0 {
		t.Errorf("exit code %d\n%s", code, log)
	}
}

// A githubJob is the result of a job.
type githubJob struct {
	log, sarif string
	code       int
	caches     []string // the paths that the job keeps, besides the binary's
	actions    []string // the other actions that ran
}

// github runs a job of the workflow that the event triggers.
func (s *server) github(e githubEvent, name string, shallow bool) githubJob {
	for _, text := range []string{templates.Workflow("main"), templates.Nightly("main")} {
		w := parse[workflow](s.t, text)
		if _, ok := w.On[e.name]; !ok {
			continue
		}
		steps := w.Jobs[name].Steps
		if !strings.HasPrefix(steps[0].Uses, "actions/checkout@") || fmt.Sprint(steps[0].With["fetch-depth"]) != "0" || steps[1].Uses != "evctl/evctl/ci/templates/action@main" {
			s.Fatalf("want a full checkout and the action, got %+v", steps)
		}
		s.githubCheckout(e, shallow)
		return s.action(e, steps[1].With)
	}
	s.Fatalf("no workflow runs on %s", e.name)
	return githubJob{}
}

// githubCheckout fetches what actions/checkout fetches.
func (s *server) githubCheckout(e githubEvent, shallow bool) {
	branch, isBranch := strings.CutPrefix(e.ref, "refs/heads/")
	own := "+" + e.sha + ":refs/remotes/" + strings.TrimPrefix(e.ref, "refs/")
	if isBranch {
		own = "+" + e.sha + ":refs/remotes/origin/" + branch
	}
	switch {
	case shallow:
		s.checkout(e.sha, "--depth=1", own)
	case isBranch:
		s.checkout(e.sha, "+refs/heads/*:refs/remotes/origin/*")
	default:
		s.checkout(e.sha, "+refs/heads/*:refs/remotes/origin/*", own)
	}
	if isBranch {
		s.Git("work", "checkout", "-q", "-B", branch)
	}
}

// action runs the steps of action.yml. The build of evctl gives a script that runs the binary under test.
func (s *server) action(e githubEvent, with map[string]any) (job githubJob) {
	t, temp := s.t, s.Path("temp")
	definition := parse[struct {
		Inputs map[string]struct{ Default string }
		Runs   struct{ Steps []step }
	}](t, read(t, action+"action.yml"))
	values := map[string]string{"github.event_name": e.name, "github.base_ref": e.baseRef, "github.repository": "shop/orders",
		"github.action_ref": "main", "github.workspace": s.Path("work"), "runner.temp": temp,
		"github.server_url": "https://github.com", "github.event.repository.visibility": "public"}
	maps.Copy(values, s.contexts)
	for name, input := range definition.Inputs {
		values["inputs."+name] = cijob.Interpolate(t, input.Default, values)
	}
	var payload map[string]any
	if err := json.Unmarshal([]byte(e.payload), &payload); err != nil {
		t.Fatal(err)
	}
	flatten(values, "github.event", payload)
	for name, value := range with {
		values["inputs."+name] = cijob.Interpolate(t, fmt.Sprint(value), values)
	}
	s.Write("temp", "event.json", e.payload)
	// A copy of the action without evctl's source keeps the source's hash cheap.
	folder := s.Path("action/ci/templates/action")
	s.script(variables{"TEMP": temp, "ACTION": folder}, `rm -rf "$TEMP"/evctl-* "$ACTION"`)
	if err := os.CopyFS(folder, os.DirFS(action)); err != nil {
		t.Fatal(err)
	}
	s.Write("action", "internal/installer/install.sh", read(t, source+"/internal/installer/install.sh"))
	runner := map[string]string{"GITHUB_ACTIONS": "true", "GITHUB_EVENT_NAME": e.name, "GITHUB_REF": e.ref, "GITHUB_SHA": e.sha,
		"GITHUB_BASE_REF": e.baseRef, "GITHUB_EVENT_PATH": temp + "/event.json", "GITHUB_WORKSPACE": s.Path("work"), "RUNNER_TEMP": temp,
		"GITHUB_ACTION_PATH": folder, "GITHUB_PATH": temp + "/path", "GITHUB_OUTPUT": temp + "/output", "GITHUB_STEP_SUMMARY": temp + "/summary"}
	runner["PATH"] = s.compiler() + ":" + os.Getenv("PATH")

	for _, step := range definition.Runs.Steps {
		if job.code != 0 && !strings.Contains(step.If, "always()") || step.If != "" && !cijob.IsTrue(cijob.Evaluate(t, step.If, values)) {
			continue
		}
		uses, _, _ := strings.Cut(step.Uses, "@")
		job.actions = append(job.actions, uses)
		path := cijob.Interpolate(t, fmt.Sprint(step.With["path"]), values)
		cache := variables{"FOLDER": path, "STORED": s.Path(cijob.Interpolate(t, fmt.Sprint(step.With["key"]), values))}
		switch uses {
		case "actions/setup-go":
		case "actions/cache": // is empty
			job.caches = append(job.caches, strings.Fields(path)...)
		case "actions/cache/restore":
			_, code := s.script(cache, `cp -R "$STORED" "$FOLDER"`)
			values["steps."+step.ID+".outputs.cache-hit"] = fmt.Sprint(code == 0)
		case "actions/cache/save":
			s.script(cache, `cp -R "$FOLDER" "$STORED"`)
		case "github/codeql-action/upload-sarif":
			text, _ := os.ReadFile(cijob.Interpolate(t, step.With["sarif_file"].(string), values))
			job.sarif = string(text)
		case "":
			env := maps.Clone(runner)
			for name, value := range step.Env {
				env[name] = cijob.Interpolate(t, value, values)
			}
			s.Write("temp", "output", "")
			log, code := s.script(env, cijob.Interpolate(t, step.Run, values))
			job.log, job.code = job.log+log, code
			for line := range strings.Lines(read(t, temp+"/output")) {
				name, value, _ := strings.Cut(strings.TrimSpace(line), "=")
				values["steps."+step.ID+".outputs."+name] = value
			}
		default:
			t.Fatalf("cannot play %s", step.Uses)
		}
	}
	return job
}

// flatten adds the leaves of a tree to values, by their dotted paths.
func flatten(values map[string]string, path string, tree any) {
	members, ok := tree.(map[string]any)
	if !ok {
		values[path] = fmt.Sprint(tree)
	}
	for name, member := range members {
		flatten(values, path+"."+name, member)
	}
}
