package git

import "testing"

func TestBaseIsNeverBehindItsRemote(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	first, second := s.Commit("a", "file", "1"), s.Commit("a", "file", "2")
	s.Git("a", "checkout", "-q", "-b", "topic", first)
	other := s.Commit("a", "file", "3")
	for _, c := range []struct{ name, ref, local, remote, tip, want string }{
		{"behind", "main", first, "origin", second, second},
		{"ahead", "main", second, "origin", first, second},
		{"diverged", "main", other, "origin", second, second},
		{"full name", "refs/heads/main", first, "origin", second, second},
		{"parent", "main~1", first, "origin", second, first},
		{"another remote", "main", first, "company", second, second},
		{"a commit", first, first, "origin", second, first},
	} {
		remote := "refs/remotes/" + c.remote + "/main"
		s.Git("a", "update-ref", "refs/heads/main", c.local)
		s.Git("a", "update-ref", remote, c.tip)
		if got := must(BaseAt(t.Context(), s.open("a"), c.ref))(t); got.Commit != c.want {
			t.Errorf("%s: got %+v, want %s", c.name, got, c.want)
		}
		if got := must(s.open("a").BaseRef(t.Context()))(t); got.Commit != c.tip {
			t.Errorf("%s, by default: got %+v, want %s", c.name, got, c.tip)
		}
		s.Git("a", "update-ref", "-d", remote)
	}
}

func TestTargetsOfOtherSystems(t *testing.T) {
	s := newSandbox(t)
	s.Repo("a")
	release := s.Commit("a", "file", "1")
	s.Git("a", "update-ref", "refs/remotes/origin/release/1", release)
	for name, value := range map[string]string{
		"CHANGE_TARGET":                      "release/1",
		"SYSTEM_PULLREQUEST_TARGETBRANCH":    "refs/heads/release/1",
		"BITBUCKET_PR_DESTINATION_BRANCH":    "release/1",
		"BUILDKITE_PULL_REQUEST_BASE_BRANCH": "release/1",
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv(name, value)
			if got := must(s.open("a").BaseRef(t.Context()))(t); got.Ref != "origin/release/1" || got.Source != name {
				t.Errorf("got %+v", got)
			}
			t.Setenv(name, "unfetched")
			if got, err := s.open("a").BaseRef(t.Context()); err == nil {
				t.Errorf("got %+v for a branch that the clone lacks", got)
			}
		})
	}
}

func TestAForkIsComparedWithTheTrackedBranch(t *testing.T) {
	s := newSandbox(t)
	_, stale, _ := s.origin()
	fresh := s.Commit("origin", "file", "3")
	s.Git("clone", "remote", "add", "-f", "upstream", s.Path("origin"))
	for _, c := range []struct{ main, feature, ref, commit string }{
		{"upstream/main", "origin/feature", "upstream/main", fresh},
		{"origin/main", "upstream/main", "upstream/main", fresh},
		{"origin/main", "upstream/feature", "origin/main", stale},
	} {
		s.Git("clone", "branch", "-u", c.main, "main")
		s.Git("clone", "branch", "-u", c.feature, "feature")
		if got := must(s.open("clone").BaseRef(t.Context()))(t); got.Ref != c.ref || got.Commit != c.commit || got.Branch != "main" {
			t.Errorf("%+v: got %+v", c, got)
		}
		if got := must(BaseAt(t.Context(), s.open("clone"), "main"))(t); got.Commit != c.commit {
			t.Errorf("%+v, by name: got %+v", c, got)
		}
	}
}

func TestADeployRemoteIsNoBase(t *testing.T) {
	s := newSandbox(t)
	s.origin()
	for _, c := range []struct{ remote, want string }{{"deploy", "origin/main"}, {"upstream", "upstream/main"}} {
		s.Git("clone", "init", "--bare", s.Path(c.remote))
		s.Git("clone", "remote", "add", c.remote, s.Path(c.remote))
		s.Git("clone", "push", "-u", c.remote, "main")
		s.Git("clone", "push", "-f", c.remote, "feature:main")
		if got := must(s.open("clone").BaseRef(t.Context()))(t); got.Ref != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
	s.Git("clone", "remote", "add", "-f", "company", s.Path("origin"))
	s.Git("clone", "branch", "-u", "company/main", "main")
	if got := must(s.open("clone").BaseRef(t.Context()))(t); got.Ref != "company/main" {
		t.Errorf("a remote that is only fetched: got %+v", got)
	}
}
