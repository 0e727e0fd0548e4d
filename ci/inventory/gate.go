package inventory

import (
	"io/fs"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/gitlab"
)

// gate returns the value of dashboard.Repository.Gate. A clone does not tell whether the host requires the job.
func (s *source) gate() string {
	switch {
	case s.lacksEvctl():
		return "off"
	case s.config == nil:
		return ""
	case !s.config.FailOn.Fails(evctl.Error):
		return "off"
	}
	return gateOfJobs(s.files)
}

// gateOfJobs searches the CI files for a job that runs evctl on changes.
func gateOfJobs(files fs.FS) string {
	comment := regexp.MustCompile(`(?m)(^|\s)(#|//).*`)
	trigger := regexp.MustCompile(`\b(pull_request|merge_group|workflow_call|push(:|,| *\])|on: *push)`)
	disarmed := regexp.MustCompile(`fail-on[ =:"']+never`)
	state := "no job"
	for _, pattern := range []string{".github/workflows/*.y*ml", gitlab.File, "Jenkinsfile*", ".circleci/config.yml", ".buildkite/*.y*ml", "*-pipelines.y*ml"} {
		names, _ := fs.Glob(files, pattern) // the patterns are valid
		for _, name := range names {
			data, _ := fs.ReadFile(files, name) // an unreadable file has no job
			text := comment.ReplaceAllString(string(data), "")
			skipsChanges := strings.HasPrefix(name, ".github/") && !trigger.MatchString(text)
			if skipsChanges || !strings.Contains(text, "evctl") {
				continue
			}
			// In any other workflow, the key may belong to another tool's step.
			ignoresFailure := name == ".github/workflows/evctl.yml" && strings.Contains(text, "continue-on-error: true")
			if !disarmed.MatchString(text) && !ignoresFailure {
				return "on"
			}
			state = "off"
		}
	}
	return state
}
