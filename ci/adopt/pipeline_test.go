package adopt

import (
	"strings"
	"testing"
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
