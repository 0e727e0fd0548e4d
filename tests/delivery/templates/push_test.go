package templates

import (
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/sr/srfake"

	"github.com/evctl/evctl/ci/templates"
	"github.com/evctl/evctl/tests/support/cijob"
)

// mergeRegistry commits a configuration with an empty remote registry to the default branch.
func (s *server) mergeRegistry() (registry *srfake.Registry, tip string) {
	registry = srfake.New()
	s.t.Cleanup(registry.Close)
	s.Git("origin", "checkout", "-q", "main")
	s.Write("origin", "evctl.yaml", "version: 1\nregistry: {name: events, dir: schemas, url: '"+registry.URL()+"'}\n",
		"schemas/events/merged/1.avsc", `{"type":"record","name":"Merged","fields":[{"name":"id","type":"string"}]}`)
	s.Git("origin", "add", "-A")
	s.Git("origin", "commit", "-qm", "Add a registry")
	return registry, s.Git("origin", "rev-parse", "main")
}

func TestGitHubPushesAfterAMerge(t *testing.T) {
	s := newServer(t)
	registry, tip := s.mergeRegistry()
	if job := s.github(push("refs/heads/main", s.tip, tip), "push", false); job.code != 0 || !registry.SubjectExists("merged") {
		t.Errorf("exit code %d\n%s", job.code, job.log)
	}
	condition := parse[struct {
		Jobs map[string]struct{ If string }
	}](t, templates.Workflow("main")).Jobs["push"].If
	for setting, want := range map[string]bool{"push true": true, "push ": false, "pull_request true": false, "merge_group true": false} {
		event, enabled, _ := strings.Cut(setting, " ")
		if cijob.IsTrue(cijob.Evaluate(t, condition, map[string]string{"github.event_name": event, "vars.EVCTL_PUSH": enabled})) != want {
			t.Errorf("%s: want %t", setting, want)
		}
	}
}

func TestGitLabPushesTheTipAfterAMerge(t *testing.T) {
	s := newServer(t)
	registry, _ := s.mergeRegistry()
	v := onMain("push", s.Git("origin", "rev-parse", s.tip+"^"), s.tip) // a job that a later merge has overtaken
	v["EVCTL_PUSH"] = "true"
	if jobs, log, code := s.gitlab(v, "evctl-push"); code != 0 || !slices.Contains(jobs, "evctl-push") || !registry.SubjectExists("merged") {
		t.Errorf("exit code %d of %v\n%s", code, jobs, log)
	}
}
