package inventory

import (
	"cmp"
	"io/fs"
	"regexp"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/gitlab"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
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

// gateOfJobs searches the CI files for a job that runs evctl on changes, and can fail.
func gateOfJobs(files fs.FS) string {
	comment := regexp.MustCompile(`(?m)(^|\s)(#|//).*|\\\r?\n`)
	trigger := regexp.MustCompile(`\b(pull_request|merge_group|workflow_call|push(:|,| *\])|on: *push)`)
	check := regexp.MustCompile(`evctl\S* +(-\S+ +(\S+ +)?)*(check|lint)\b|/ci/templates/action`)
	disarmed := regexp.MustCompile(`fail-on[ =:"']+never|\|\| *(true|:|exit 0|echo)[^;&]*$|evctl (report|registry)`)
	var direct, wrapped, mentioned string // the states by strength of evidence; "on" sorts after "off"
	visit := func(script string, isOptional bool) {
		for line := range strings.Lines(comment.ReplaceAllString(script, "")) {
			state := "on"
			if isOptional || disarmed.MatchString(line) {
				state = "off"
			}
			if check.MatchString(line) {
				direct = max(direct, state)
			} else if strings.Contains(line, "evctl") {
				wrapped = max(wrapped, state)
			}
		}
	}
	for _, pattern := range []string{".github/workflows/*.y*ml", gitlab.File, "Jenkinsfile*", ".circleci/config.yml", ".buildkite/*.y*ml", "*-pipelines.y*ml"} {
		names, _ := fs.Glob(files, pattern) // the patterns are valid
		for _, name := range names {
			data, _ := fs.ReadFile(files, name) // an unreadable file has no job
			switch text := comment.ReplaceAllString(string(data), ""); {
			case name == gitlab.File:
				gitlab.Read(files, "").VisitScripts(visit)
				if strings.Contains(text, "evctl") { // an include of another project
					mentioned = "on"
				}
			case !strings.HasPrefix(name, ".github/"):
				visit(text, false)
			case trigger.MatchString(text):
				visitWorkflow(name, data, visit)
			}
		}
	}
	return cmp.Or(direct, wrapped, mentioned, "no job")
}

// visitWorkflow passes the script or action of each step in a GitHub workflow.
func visitWorkflow(name string, data []byte, visit func(script string, isOptional bool)) {
	isOptional := func(n yamldoc.Node) bool {
		isNoCheck := n.Get("with", "push").Text() == "true" || n.Get("with", "report").Text() != ""
		return isNoCheck || strings.Trim(n.Get("continue-on-error").Text(), "${} ") == "true" || strings.Trim(n.Get("if").Text(), "${} ") == "false"
	}
	docs, _ := yamldoc.ParseAll(name, data) // GitHub runs no invalid file
	for _, doc := range docs {
		for _, job := range doc.Root().Get("jobs").Entries() {
			for _, step := range append(job.Value.Get("steps").Items(), job.Value) {
				visit(step.Get("run").Text()+step.Get("uses").Text()+" "+step.Get("with", "args").Text(), isOptional(job.Value) || isOptional(step))
			}
		}
	}
}
