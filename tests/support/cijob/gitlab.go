package cijob

import (
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
)

// A Job is a job of a GitLab pipeline, ready for a shell.
type Job struct {
	Name          string
	Variables     map[string]string
	Script, After string   // Script includes before_script
	Needs         []string // the jobs whose artifacts it gets
	Artifacts     []string // paths
}

type definition struct {
	Extends   string
	Variables map[string]string
	Rules     []rule
	Needs     []string
	Artifacts struct{ Paths []string }
	Script    []string
	Before    []string `yaml:"before_script"`
	After     []string `yaml:"after_script"`
}

type rule struct {
	If, When  string
	Variables map[string]string
}

// GitLab returns the jobs of a file that run in the pipeline with the given variables, by name.
func GitLab(t Failer, text string, given map[string]string) (jobs []Job) {
	var definitions map[string]definition
	if err := yaml.Unmarshal([]byte(text), &definitions); err != nil {
		t.Fatalf("%v", err)
	}
	for _, name := range slices.Sorted(maps.Keys(definitions)) {
		own := definitions[name]
		parent := definitions[own.Extends]
		chosen, runs := own.choose(t, merged(parent.Variables, own.Variables, given))
		if !runs || strings.HasPrefix(name, ".") {
			continue
		}
		jobs = append(jobs, Job{
			Name:      name,
			Variables: merged(parent.Variables, own.Variables, chosen.Variables, given),
			Script:    strings.Join(slices.Concat(parent.Before, own.Script), "\n"),
			After:     strings.Join(parent.After, "\n"),
			Needs:     own.Needs,
			Artifacts: own.Artifacts.Paths,
		})
	}
	return jobs
}

// choose returns the first rule that matches. A job without rules runs in all pipelines but those of merge requests.
func (d definition) choose(t Failer, variables map[string]string) (_ rule, runs bool) {
	if len(d.Rules) == 0 {
		return rule{}, variables["CI_PIPELINE_SOURCE"] != "merge_request_event"
	}
	for _, r := range d.Rules {
		if r.If == "" || IsTrue(Evaluate(t, r.If, variables)) {
			return r, r.When != "never"
		}
	}
	return rule{}, false
}

// merged joins sets of variables. A later set overrides an earlier one.
func merged(sets ...map[string]string) map[string]string {
	all := map[string]string{}
	for _, set := range sets {
		maps.Copy(all, set)
	}
	return all
}
