package adopt

import (
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

func TestJobsRunInAStageThatExists(t *testing.T) {
	for pipeline, want := range map[string]string{
		"a: {script: b}":       "test",
		"stages: [lint, test]": "test",
		"stages: [build, Verify]\na: !reference [.b, c]":  "Verify",
		"spec: {}\n---\nstages: [.pre, build it, deploy]": `"build it"`,
		"include: /ci/stages.yml":                         "ship",
		"include: [{local: ci/*.yml}, .gitlab-ci.yml]":    "ship",
	} {
		s := &Survey{Root: t.TempDir(), Host: "gitlab"}
		write(t, s.Root, gitLabFile, pipeline)
		write(t, s.Root, "ci/stages.yml", "stages: [ship]")
		var p Plan
		s.planPipeline(&p, "v1.0.0")
		for _, job := range []string{".evctl", "evctl-schedule"} {
			if !strings.Contains(p.Files[0].Text, "\n"+job+":\n  stage: "+want+"\n") {
				t.Errorf("%q: %s is not in the stage %s", pipeline, job, want)
			}
		}
	}
}

func TestTheGitLabJobRunsWhereTheTeamsJobsDo(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/pipelines.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range archive.Files {
		s := &Survey{Root: t.TempDir(), Host: "gitlab"}
		if len(f.Data) > 0 {
			write(t, s.Root, gitLabFile, string(f.Data))
		}
		write(t, s.Root, "requests.yml", "lint: {script: a, only: [merge_requests]}")
		var p Plan
		s.planPipeline(&p, "v1.0.0")
		doc, err := yamldoc.Parse("", []byte(p.Files[0].Text))
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, rule := range doc.Root().Get("evctl", "rules").Items() {
			switch condition := rule.Get("if").Text(); {
			case strings.HasSuffix(condition, `"merge_request_event"`):
				got = append(got, "requests")
			case strings.HasSuffix(condition, "$CI_COMMIT_BRANCH"):
				got = append(got, "branches")
			}
		}
		if p.Notes[len(p.Notes)-1].Add == requestRules() {
			got = append(got, "note")
		}
		if name, want, _ := strings.Cut(f.Name, ": "); strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", name, got, want)
		}
	}
}

func TestInitSaysWhereTheGitLabJobGuardsNothing(t *testing.T) {
	for _, c := range []struct {
		pipeline, jobs, note string
		files                int
	}{
		{"a: [", "", "cannot be read: .gitlab-ci.yml:", 0},
		{"workflow: {rules: [{if: $CI_COMMIT_TAG}]}\ntest: {script: a}", "", "no pipeline before a merge", 1},
		{"test: {script: a}", "", "EVCTL_BASE_BRANCH", 1},
		{"test: {script: a}", templates.GitLab("v1.0.0"), "without your own jobs", 0},
	} {
		s := &Survey{Root: t.TempDir(), Host: "gitlab"}
		write(t, s.Root, gitLabFile, c.pipeline)
		if c.jobs != "" {
			write(t, s.Root, gitLabJobsFile, c.jobs)
		}
		var p Plan
		s.planPipeline(&p, "v1.0.0")
		if len(p.Files) != c.files || !strings.Contains(p.Notes[len(p.Notes)-1].Why, c.note) {
			t.Errorf("%s: got %d files and %v, want %d and %q", c.pipeline, len(p.Files), p.Notes, c.files, c.note)
		}
	}
}

func TestInitNamesTheJobsThatAScheduleStarts(t *testing.T) {
	rules, except, _ := strings.Cut(scheduleRule, "\nexcept")
	for pipeline, want := range map[string]string{
		"b: {script: x}\na: {rules: [{if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH}]}": "a, b",
		"a: {only: [main]}\nb: {only: [tags, pushes, develop]}":                       "a",
		".a: {rules: [{if: $CI_COMMIT_REF_NAME == 'main'}]}\nb: {extends: .a}":        "b",
		"a: {when: manual}\nb: {rules: [{when: manual}]}\nevctl: {tags: [x]}":         "a, b",
		"a: {when: manual, rules: [{when: always}]}":                                  "a",
		"workflow: {rules: [{if: $CI_PIPELINE_SOURCE == 'push'}]}\na: {script: x}":    "",
		"include: [{template: Auto-DevOps.gitlab-ci.yml}]":                            "any job of an include that was not read",
		"a:\n  " + rules + "\n  - when: always\nb:\n  except" + except:                "",
	} {
		s := &Survey{Root: t.TempDir(), Host: "gitlab"}
		write(t, s.Root, gitLabFile, pipeline)
		var p Plan
		s.planPipeline(&p, "v1.0.0")
		got := ""
		for _, n := range p.Notes {
			if n.Add == scheduleRule {
				_, got, _ = strings.Cut(n.Why, ": ")
				got, _, _ = strings.Cut(got, "; if the default branch has a schedule")
			}
		}
		if got != want || len(p.Files) == 0 {
			t.Errorf("%s: got %q and %d files, want %q", pipeline, got, len(p.Files), want)
		}
	}
}
