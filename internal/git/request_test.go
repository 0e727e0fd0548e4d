package git

import (
	"strings"
	"testing"
)

// The clone is detached, has origin/main at c3, and holds these commits:
//
//	c1 - c2 - c3 - queued - next
//	  \         \
//	   topic --- merged
func TestBaseRefOfEvents(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	id := map[string]string{"zero": strings.Repeat("0", 40)}
	for _, name := range []string{"c1", "c2", "c3", "queued", "next"} {
		id[name] = s.Commit("a", "file", name)
	}
	s.Git("a", "checkout", "-q", "--detach", id["c1"])
	id["topic"] = s.Commit("a", "other", "1")
	s.Git("a", "merge", "-q", "-m", "merge", id["c3"])
	id["merged"] = s.Git("a", "rev-parse", "HEAD")
	s.Git("a", "branch", "-q", "-D", "main")
	expand := func(text string) string {
		for name, commit := range id {
			text = strings.ReplaceAll(text, "<"+name+">", commit)
		}
		return text
	}
	const (
		push    = "GITHUB_EVENT_NAME=push GITHUB_REF=refs/heads/"
		gitlab  = "CI_DEFAULT_BRANCH=main "
		request = gitlab + "CI_MERGE_REQUEST_TARGET_BRANCH_NAME=main CI_COMMIT_BEFORE_SHA=<zero> "
	)
	for _, c := range []struct {
		name, head, tip, env, event, want string
		onIt                              bool
	}{
		{"push of two commits", "c3", "c3", push + "main", `{"before":"<c1>","after":"<c3>"}`, "c1", true},
		{"first push", "c3", "c3", push + "main", `{"before":"<zero>","after":"<c3>"}`, "c2", true},
		{"force push", "c3", "c3", push + "main", `{"before":"<topic>","after":"<c3>"}`, "topic", true},
		{"commit made by the job", "queued", "queued", push + "main", `{"before":"<c1>","after":"<c3>"}`, "c3", true},
		{"push to another branch", "merged", "c3", push + "topic", `{"before":"<topic>","after":"<merged>"}`, "c3", false},
		{"new branch", "topic", "c3", push + "topic", `{"before":"<zero>","after":"<topic>"}`, "c3", false},
		{"tag that was moved", "c3", "c3", "GITHUB_REF=refs/tags/main", `{"before":"<c1>","after":"<c3>"}`, "c2", true},
		{"schedule", "c3", "", "GITHUB_EVENT_NAME=schedule GITHUB_REF=refs/heads/trunk", `{"schedule":"17 3 * * *"}`, "c2", true},
		{"pull request", "merged", "queued", "GITHUB_BASE_REF=main", `{"before":"<c1>","pull_request":{"base":{"sha":"<c2>"}}}`, "queued", false},
		{"second in a merge queue", "next", "c3", "", `{"merge_group":{"base_ref":"refs/heads/main","base_sha":"<queued>"}}`, "queued", false},
		{"merge queue after the merge", "next", "next", "", `{"merge_group":{"base_ref":"refs/heads/main","base_sha":"<queued>"}}`, "queued", false},
		{"GitLab push", "c3", "c3", gitlab + "CI_COMMIT_BRANCH=main CI_COMMIT_BEFORE_SHA=<c1>", "", "c1", true},
		{"GitLab push, branch moved on", "c3", "next", gitlab + "CI_COMMIT_BRANCH=main CI_COMMIT_SHA=<c3> CI_COMMIT_BEFORE_SHA=<c1>", "", "c1", true},
		{"GitLab schedule", "c3", "c3", gitlab + "CI_COMMIT_BRANCH=main CI_COMMIT_BEFORE_SHA=<zero>", "", "c2", true},
		{"GitLab tag", "topic", "c3", gitlab + "CI_COMMIT_TAG=v1 CI_COMMIT_BEFORE_SHA=<zero>", "", "c3", false},
		{"merge request", "topic", "c3", request + "CI_MERGE_REQUEST_DIFF_BASE_SHA=<c1>", "", "c3", false},
		{"merged results", "merged", "", request + "CI_MERGE_REQUEST_DIFF_BASE_SHA=<c1> CI_MERGE_REQUEST_TARGET_BRANCH_SHA=<c3>", "", "c3", false},
		{"fork whose main is behind", "queued", "c1", request + "CI_MERGE_REQUEST_DIFF_BASE_SHA=<c3>", "", "c3", false},
		{"request from a fork's main", "topic", "topic", request + "CI_MERGE_REQUEST_DIFF_BASE_SHA=<c1>", "", "c1", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s.Git("a", "checkout", "-q", "--detach", id[c.head])
			s.Git("a", "update-ref", "-d", "refs/remotes/origin/main")
			if c.tip != "" {
				s.Git("a", "update-ref", "refs/remotes/origin/main", id[c.tip])
			}
			for entry := range strings.FieldsSeq(expand(c.env)) {
				name, value, _ := strings.Cut(entry, "=")
				t.Setenv(name, value)
			}
			s.Write("", "event.json", expand(c.event))
			t.Setenv("GITHUB_EVENT_PATH", s.Path("event.json"))
			base := must(s.open("a").BaseRef(t.Context()))(t)
			if base.Commit != id[c.want] || base.OnIt != c.onIt {
				t.Errorf("got %+v, want %s (%s), OnIt %v", base, c.want, id[c.want], c.onIt)
			}
		})
	}
}

func TestResolveFindsBranchOfOrigin(t *testing.T) {
	s := newSandbox(t)
	first, second, _ := s.origin()
	s.Git("clone", "branch", "-q", "-D", "main")
	for ref, want := range map[string]string{"main": second, "main~1": first} {
		if got := must(s.open("clone").Resolve(t.Context(), ref))(t); got != want {
			t.Errorf("%s: got %s, want %s", ref, got, want)
		}
	}
}
