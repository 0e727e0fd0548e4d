// Package pullrequest keeps one comment up to date on a GitHub pull request or a GitLab merge request.
package pullrequest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
)

const tokenVariable = "EVCTL_COMMENT_TOKEN"

// A Request is the pull or merge request that a CI job runs for.
type Request struct {
	Workspace string // the folder of the job's checkout

	api, token   string
	listPath     string // of the request's comments
	commentPath  string // of one comment, without its id
	updateMethod string
	hint         string // how to get the right to comment
}

// Current reads the variables of GitHub Actions and GitLab CI. It returns nil if the job runs for no request.
func Current() *Request { return cmp.Or(gitLab(), gitHub()) }

func gitLab() *Request {
	number := cmp.Or(os.Getenv("CI_MERGE_REQUEST_IID"), requestOfBranch())
	if number == "" {
		return nil
	}
	project := cmp.Or(os.Getenv("CI_MERGE_REQUEST_PROJECT_ID"), os.Getenv("CI_PROJECT_ID"))
	notes := fmt.Sprintf("/projects/%s/merge_requests/%s/notes", url.PathEscape(project), url.PathEscape(number))
	return &Request{
		Workspace:    os.Getenv("CI_PROJECT_DIR"),
		api:          os.Getenv("CI_API_V4_URL"),
		token:        strings.TrimSpace(os.Getenv(tokenVariable)), // the job's own token cannot write notes
		listPath:     notes,
		commentPath:  notes,
		updateMethod: http.MethodPut,
		hint:         "set " + tokenVariable + " to an access token with the scope api; a fork's pipeline has none",
	}
}

// requestOfBranch returns the number of the only open merge request of a branch pipeline, or "".
func requestOfBranch() string {
	number, isOwn := strings.CutPrefix(os.Getenv("CI_OPEN_MERGE_REQUESTS"), os.Getenv("CI_PROJECT_PATH")+"!")
	isDefault := os.Getenv("CI_COMMIT_BRANCH") == os.Getenv("CI_DEFAULT_BRANCH") // whose check covers one push only
	if !isOwn || isDefault || strings.Contains(number, ",") {
		return ""
	}
	return number
}

func gitHub() *Request {
	var event struct {
		PullRequest struct{ Number int } `json:"pull_request"`
	}
	text, err := os.ReadFile(os.Getenv("GITHUB_EVENT_PATH"))
	if err != nil || json.Unmarshal(text, &event) != nil || event.PullRequest.Number == 0 {
		return nil
	}
	issues := "/repos/" + os.Getenv("GITHUB_REPOSITORY") + "/issues"
	return &Request{
		Workspace:    os.Getenv("GITHUB_WORKSPACE"),
		api:          os.Getenv("GITHUB_API_URL"),
		token:        strings.TrimSpace(cmp.Or(os.Getenv(tokenVariable), os.Getenv("GITHUB_TOKEN"))),
		listPath:     fmt.Sprintf("%s/%d/comments", issues, event.PullRequest.Number),
		commentPath:  issues + "/comments",
		updateMethod: http.MethodPatch,
		hint:         "the job needs GITHUB_TOKEN with the permission pull-requests: write, which a fork's job does not get",
	}
}
