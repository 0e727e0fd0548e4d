package journey

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/evctl/evctl/tests/support/cijob"
)

type variables = map[string]string

const noCommit = "0000000000000000000000000000000000000000"

func git(ts *testscript.TestScript, args ...string) string {
	ts.Check(ts.Exec("git", args...))
	return strings.TrimSpace(ts.ReadFile("stdout"))
}

// propose runs the merge request's pipeline if that has a job, and else the branch's: GitLab's merge check looks at only one.
func propose(ts *testscript.TestScript, stopped bool, args []string) {
	branch := args[0]
	git(ts, "switch", "-q", "-C", branch)
	git(ts, "add", "-A")
	git(ts, "commit", "-q", "--no-verify", "--allow-empty", "-m", branch)
	git(ts, "push", "-q", "-f", "origin", branch)
	jobs := jobsOf(ts, variables{"CI_PIPELINE_SOURCE": "merge_request_event", "CI_MERGE_REQUEST_TARGET_BRANCH_NAME": "main",
		"CI_MERGE_REQUEST_DIFF_BASE_SHA": git(ts, "merge-base", "HEAD", "origin/main")})
	if len(jobs) == 0 {
		jobs = jobsOf(ts, variables{"CI_PIPELINE_SOURCE": "push", "CI_COMMIT_BRANCH": branch})
	}
	runJobs(ts, stopped, jobs)
}

func merge(ts *testscript.TestScript, stopped bool, _ []string) {
	branch := git(ts, "branch", "--show-current")
	git(ts, "switch", "-q", "main")
	git(ts, "pull", "-q", "--ff-only")
	before := git(ts, "rev-parse", "HEAD")
	git(ts, "merge", "-q", "--squash", branch)
	git(ts, "commit", "-q", "--no-verify", "-m", "Merge "+branch)
	git(ts, "push", "-q", "origin", "main", ":"+branch)
	runJobs(ts, stopped, jobsOf(ts, variables{"CI_PIPELINE_SOURCE": "push", "CI_COMMIT_BRANCH": "main", "CI_COMMIT_BEFORE_SHA": before}))
}

func night(ts *testscript.TestScript, stopped bool, _ []string) {
	runJobs(ts, stopped, jobsOf(ts, variables{"CI_PIPELINE_SOURCE": "schedule", "CI_COMMIT_BRANCH": "main"}))
}

var (
	include = regexp.MustCompile(`(?m)^include:\s+- local: (\S+)`)
	setting = regexp.MustCompile(`EVCTL_\w+`) // a CI/CD variable, which a chapter sets with env
)

// jobsOf returns the jobs that an event starts for the current commit. Those that need others come last.
func jobsOf(ts *testscript.TestScript, event variables) []cijob.Job {
	given := variables{"CI": "true", "GITLAB_CI": "true", "CI_DEFAULT_BRANCH": "main", "CI_JOB_ID": "1", "CI_COMMIT_BEFORE_SHA": noCommit,
		"CI_SERVER_URL": ts.Getenv("SERVER"), "CI_PROJECT_URL": git(ts, "remote", "get-url", "origin"), "CI_COMMIT_SHA": git(ts, "rev-parse", "HEAD")}
	maps.Copy(given, event)
	text := include.ReplaceAllStringFunc(ts.ReadFile(".gitlab-ci.yml"), func(entry string) string {
		return ts.ReadFile(include.FindStringSubmatch(entry)[1])
	})
	for _, name := range setting.FindAllString(text, -1) {
		if value := ts.Getenv(name); value != "" {
			given[name] = value
		}
	}
	jobs := cijob.GitLab(ts, text, given)
	slices.SortStableFunc(jobs, func(a, b cijob.Job) int { return len(a.Needs) - len(b.Needs) })
	return jobs
}

// runJobs makes the logs of all jobs the last output.
func runJobs(ts *testscript.TestScript, wantStopped bool, jobs []cijob.Job) {
	var logs strings.Builder
	stopped := false
	artifacts := map[string][]string{}
	for _, job := range jobs {
		if hasFindings(ts, runJob(ts, job, artifacts)) {
			stopped = true
		}
		fmt.Fprintf(&logs, "job %s\n%s%s", job.Name, ts.ReadFile("stdout"), ts.ReadFile("stderr"))
	}
	if !strings.Contains(logs.String(), "job evctl") {
		ts.Fatalf("the pipeline has no job of evctl")
	}
	if stopped != wantStopped {
		ts.Fatalf("stopped: %t, want %t", stopped, wantStopped)
	}
	if pipeline := jobs[0].Variables; !stopped && pipeline["CI_COMMIT_BRANCH"] == "main" {
		upload(ts, pipeline["CI_PROJECT_URL"], artifacts)
	}
	fmt.Fprint(ts.Stdout(), logs.String())
}

// checkout gives a job the repository as GitLab's runner does, without a local branch, and restores the cache.
// Its arguments are artifacts.
const checkout = `git init -q -b unborn "$CI_PROJECT_DIR"
cd "$CI_PROJECT_DIR"
git remote add origin "$CI_PROJECT_URL"
git fetch -q origin
git checkout -q --detach "$CI_COMMIT_SHA"
ln -s "$EVCTL_CACHE" .evctl-cache
for artifact; do [ ! -e "$artifact" ] || cp -R "$artifact" .; done
`

// runJob gives a job the artifacts of those that it needs, and records the paths of its own.
func runJob(ts *testscript.TestScript, job cijob.Job, artifacts map[string][]string) error {
	builds, err := os.MkdirTemp(ts.Getenv("TMPDIR"), "builds")
	ts.Check(err)
	project := filepath.Join(builds, "project")
	for _, path := range job.Artifacts {
		artifacts[job.Name] = append(artifacts[job.Name], filepath.Join(project, path))
	}
	args := []string{"CI_BUILDS_DIR=" + builds, "CI_PROJECT_DIR=" + project}
	for name, value := range job.Variables {
		args = append(args, name+"="+value)
	}
	args = append(args, "sh", "-ec", checkout+job.Script, job.Name)
	for _, needed := range job.Needs {
		args = append(args, artifacts[needed]...)
	}
	return ts.Exec("env", args...)
}
