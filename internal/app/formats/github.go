package formats

import (
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output"
)

// ParseFindings is Parse for [Findings], except that the default in a GitHub
// workflow is text and annotations.
func ParseFindings(values []string) ([]output.Target, error) {
	if len(values) == 0 && inWorkflow() {
		values = []string{"text", output.Annotations}
	}
	return Findings().Parse(values)
}

func inWorkflow() bool { return os.Getenv("GITHUB_ACTIONS") == "true" }

// forCodeScanning removes waived findings from SARIF that is written in a GitHub
// workflow. Code scanning ignores suppressions and would open an alert for each.
func forCodeScanning(format string, r *report.Report) *report.Report {
	if format != "sarif" || !inWorkflow() {
		return r
	}
	open := *r
	open.Findings = slices.DeleteFunc(slices.Clone(r.Findings), evctl.Finding.Waived)
	return &open
}

// appendStepSummary adds the report to the summary of the workflow step, if
// there is one.
func appendStepSummary(r *report.Report, style report.Style) error {
	file := os.Getenv("GITHUB_STEP_SUMMARY")
	if file == "" {
		return nil
	}
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		return fmt.Errorf("write the step's summary: %w", err)
	}
	style.Blob = blobURL()
	return errors.Join(report.StepSummary(f, r, style), f.Close())
}

// blobURL is the URL prefix of the files of the job's commit, on GitLab or GitHub.
func blobURL() string {
	if project, sha := os.Getenv("CI_PROJECT_URL"), os.Getenv("CI_COMMIT_SHA"); project != "" && sha != "" {
		return project + "/-/blob/" + sha + "/"
	}
	server, repository, sha := os.Getenv("GITHUB_SERVER_URL"), os.Getenv("GITHUB_REPOSITORY"), os.Getenv("GITHUB_SHA")
	if server == "" || repository == "" || sha == "" {
		return ""
	}
	return fmt.Sprintf("%s/%s/blob/%s/", server, repository, sha)
}
