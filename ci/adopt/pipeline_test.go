package adopt

import (
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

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
		for _, job := range []string{".evctl", "evctl-pages"} {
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
		if p.Notes[len(p.Notes)-1].Add == requestRules {
			got = append(got, "note")
		}
		if name, want, _ := strings.Cut(f.Name, ": "); strings.Join(got, " ") != want {
			t.Errorf("%s: got %v, want %s", name, got, want)
		}
	}
}
