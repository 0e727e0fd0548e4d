package git

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// A job is what a CI system says about the event that started it. Outside CI
// every field is empty.
type job struct {
	target        setting // the branch that a pull request, merge request or merge queue merges into
	targetCommit  string  // a commit of that branch that HEAD builds on
	defaultBranch setting
	branch        string  // the branch that the job runs for; empty for a tag or a request
	commit        string  // the commit that the job runs for
	before        setting // the branch's commit before a push; empty for a new branch
}

// A setting is a value and the variable that it was read from.
type setting struct{ value, source string }

func variable(name string) setting { return setting{os.Getenv(name), name} }

// job reads the environment of the CI system, unless the job runs
// for another repository than this one.
func (r *Repo) job() job {
	var j job
	if r.inside(os.Getenv("CI_PROJECT_DIR")) {
		j = gitlabJob()
	}
	if j.target.value == "" && j.defaultBranch.value == "" && r.inside(os.Getenv("GITHUB_WORKSPACE")) {
		j = githubJob()
	}
	if j.target.value == "" {
		j.target = r.otherTarget()
	}
	if strings.Trim(j.before.value, "0") == "" {
		j.before = setting{}
	}
	return j
}

// otherTarget returns the target of a pull request in Jenkins, Azure Pipelines, Bitbucket Pipelines or Buildkite.
func (r *Repo) otherTarget() setting {
	for _, system := range []struct{ target, workspace string }{
		{"CHANGE_TARGET", "WORKSPACE"},
		{"SYSTEM_PULLREQUEST_TARGETBRANCH", "PIPELINE_WORKSPACE"},
		{"BITBUCKET_PR_DESTINATION_BRANCH", "BITBUCKET_CLONE_DIR"},
		{"BUILDKITE_PULL_REQUEST_BASE_BRANCH", "BUILDKITE_BUILD_CHECKOUT_PATH"},
	} {
		branch := strings.TrimPrefix(os.Getenv(system.target), "refs/heads/")
		workspace := os.Getenv(system.workspace)
		if _, err := os.Stat(workspace); err != nil {
			workspace = "" // a container has the agent's variables, and the clone at another path
		}
		if branch != "" && r.inside(workspace) {
			return setting{branch, system.target}
		}
	}
	return setting{}
}

// IsScheduled reports whether a schedule of GitHub Actions or GitLab CI started this process.
func IsScheduled() bool {
	return os.Getenv("GITHUB_EVENT_NAME") == "schedule" || os.Getenv("CI_PIPELINE_SOURCE") == "schedule"
}

// runsFor reports whether the job was started for this commit of the branch.
func (j job) runsFor(branch, commit string) bool {
	return j.branch == branch && (j.commit == "" || j.commit == commit)
}

func (r *Repo) inside(workspace string) bool {
	if workspace == "" {
		return true
	}
	if path, err := filepath.EvalSymlinks(workspace); err == nil {
		workspace = path
	}
	return within(r.root, workspace)
}

func gitlabJob() job {
	return job{
		target: variable("CI_MERGE_REQUEST_TARGET_BRANCH_NAME"),
		// Only merged results pipelines and merge trains set the first variable.
		targetCommit:  cmp.Or(os.Getenv("CI_MERGE_REQUEST_TARGET_BRANCH_SHA"), os.Getenv("CI_MERGE_REQUEST_DIFF_BASE_SHA")),
		defaultBranch: variable("CI_DEFAULT_BRANCH"),
		branch:        os.Getenv("CI_COMMIT_BRANCH"),
		commit:        os.Getenv("CI_COMMIT_SHA"),
		before:        variable("CI_COMMIT_BEFORE_SHA"),
	}
}

func githubJob() job {
	const path = "GITHUB_EVENT_PATH"
	e := githubEvent(os.Getenv(path))
	j := job{
		target:        variable("GITHUB_BASE_REF"),
		targetCommit:  e.PullRequest.Base.SHA,
		defaultBranch: setting{e.Repository.DefaultBranch, path},
		commit:        cmp.Or(e.After, os.Getenv("GITHUB_SHA")),
		before:        setting{e.Before, path},
	}
	if group := e.MergeGroup; j.target.value == "" && group.BaseRef != "" {
		j.target, j.targetCommit = setting{strings.TrimPrefix(group.BaseRef, "refs/heads/"), path}, group.BaseSHA
	}
	if branch, ok := strings.CutPrefix(cmp.Or(os.Getenv("GITHUB_REF"), e.Ref), "refs/heads/"); ok {
		j.branch = branch
	}
	if j.defaultBranch.value == "" && os.Getenv("GITHUB_EVENT_NAME") == "schedule" {
		j.defaultBranch = setting{j.branch, "GITHUB_REF"} // schedules run on the default branch
	}
	return j
}

type event struct {
	Ref        string `json:"ref"`
	Before     string `json:"before"`
	After      string `json:"after"`
	Repository struct {
		DefaultBranch string `json:"default_branch"`
	} `json:"repository"`
	PullRequest struct {
		Base struct {
			SHA string `json:"sha"`
		} `json:"base"`
	} `json:"pull_request"`
	MergeGroup struct {
		BaseRef string `json:"base_ref"`
		BaseSHA string `json:"base_sha"`
	} `json:"merge_group"`
}

// githubEvent reads the event that started a job. A file that is missing or
// unreadable is an empty event.
func githubEvent(path string) event {
	var e event
	if text, err := os.ReadFile(path); err == nil {
		_ = json.Unmarshal(text, &e)
	}
	return e
}
