package templates

import (
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/tests/support/cijob"
)

func (s *server) wantEvidence(log string, code int) {
	s.t.Helper()
	if code != 0 {
		s.t.Fatalf("exit code %d\n%s", code, log)
	}
	if report := s.Git("origin", "show", "evctl-evidence:evctl-evidence.json"); !strings.Contains(report, s.tip) {
		s.t.Errorf("the report lacks the commit:\n%s", report)
	}
}

func TestGitHubPublishesEvidenceOfTheDefaultBranch(t *testing.T) {
	jobs := parse[struct {
		Jobs map[string]struct {
			If    string
			Steps []step
		}
	}](t, templates.Nightly("main")).Jobs
	job := jobs["evidence"]
	for run, want := range map[[3]string]bool{
		{"true", "schedule", "main"}: true, {"", "schedule", "main"}: false,
		{"true", "workflow_dispatch", "main"}: true, {"true", "workflow_dispatch", "topic"}: false,
	} {
		values := map[string]string{"vars.EVCTL_EVIDENCE": run[0], "github.event_name": run[1], "github.ref_name": run[2],
			"github.ref_type": "branch", "github.event.repository.default_branch": "main"}
		if run[1] == "schedule" { // GitHub documents no payload for a schedule
			delete(values, "github.event.repository.default_branch")
		}
		if got := cijob.IsTrue(cijob.Evaluate(t, job.If, values)); got != want {
			t.Errorf("%v: the job runs: %t", run, got)
		}
	}

	s := newServer(t)
	s.contexts = map[string]string{"vars.EVCTL_EVIDENCE": "true"}
	if report := s.github(githubEvent{"schedule", "refs/heads/main", s.tip, "", `{}`}, "report", false); report.code != 0 {
		t.Fatal(report.log)
	}
	s.wantEvidence(s.script(variables{"GITHUB_SHA": s.tip}, job.Steps[len(job.Steps)-1].Run))
}

func TestGitLabPublishesEvidenceOfTheDefaultBranch(t *testing.T) {
	s := newServer(t)
	v := onMain("schedule", zero, s.tip)
	v["EVCTL_EVIDENCE"], v["EVCTL_EVIDENCE_TOKEN"], v["CI_PROJECT_URL"] = "true", "dummy", "file://"+s.Path("origin")+"/"
	if _, log, code := s.gitlab(v, "evctl-report"); code != 0 {
		t.Fatal(log)
	}
	find := func() (jobs []cijob.Job) {
		return slices.DeleteFunc(cijob.GitLab(t, templates.GitLab("main"), v), func(j cijob.Job) bool { return j.Name != "evctl-evidence" })
	}
	s.wantEvidence(s.script(v, find()[0].Script))
	if v["CI_COMMIT_BRANCH"] = "topic"; len(find()) > 0 {
		t.Error("a schedule of another branch publishes")
	}
}

// A default such as after_script, hooks or services would run a team's code with the token.
func TestGitLabEvidenceInheritsOnlyRunnerTags(t *testing.T) {
	jobs := parse[map[string]struct {
		Inherit struct{ Default []string }
	}](t, templates.GitLab("main"))
	if got := jobs["evctl-evidence"].Inherit.Default; !slices.Equal(got, []string{"tags"}) {
		t.Errorf("inherit.default is %v, want only tags", got)
	}
}
