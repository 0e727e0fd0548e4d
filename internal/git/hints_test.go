package git

import (
	"errors"
	"os/exec"
	"strings"
	"testing"
)

// follow fails unless ask returns an *Error about what is missing, and no error
// once the hint's command has run in dir.
func (s sandbox) follow(dir string, missing Missing, ask func() error) {
	s.Helper()
	err := ask()
	var own *Error
	if !errors.As(err, &own) || own.Missing != missing {
		s.Fatalf("got %v, want an *Error about %s", err, missing)
	}
	command, _, _ := strings.Cut(own.Hint, ", ")
	s.shell(dir, command)
	if err := ask(); err != nil {
		s.Fatalf("after %s: %v", command, err)
	}
}

func (s sandbox) shell(dir, script string) {
	s.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = s.Path(dir)
	if out, err := cmd.CombinedOutput(); err != nil {
		s.Fatalf("%s: %v\n%s", script, err, out)
	}
}

// Each case runs in a clone of the branch feature alone, complete and shallow.
func TestFetchHintsRemoveTheError(t *testing.T) {
	s := newSandbox(t)
	_, second, _ := s.origin()
	const odd = "fix/$HOME;it's"
	s.Git("origin", "tag", "v1")
	s.Git("origin", "branch", odd)
	s.Git("origin", "update-ref", "refs/pull/1/head", second)
	for _, c := range []struct {
		name, against, env string
		missing            Missing
	}{
		{"branch", "main", "", Ref},
		{"remote branch", "origin/main", "", Ref},
		{"full name", "refs/remotes/origin/main", "", Ref},
		{"parent", "origin/main~1", "", Ref},
		{"default branch", "origin/HEAD", "", Ref},
		{"other remote", "upstream/main", "", Ref},
		{"shell characters", "origin/" + odd, "", Ref},
		{"tag", "v1", "", Ref},
		{"pull request", "refs/pull/1/head", "", Ref},
		{"commit", second, "", Ref},
		{"abbreviated commit", second[:10], "", Ref},
		{"no base", "", "", BaseBranch},
		{"default branch in CI", "", "CI_DEFAULT_BRANCH=main", BaseBranch},
		{"target", "", "GITHUB_BASE_REF=main", BaseBranch},
		{"force push", "", "CI_DEFAULT_BRANCH=feature CI_COMMIT_BRANCH=feature CI_COMMIT_BEFORE_SHA=" + second, FullHistory},
	} {
		for _, depth := range []string{"--single-branch", "--depth=1"} {
			t.Run(c.name+depth, func(t *testing.T) {
				s := s
				s.TB = t
				dir := c.name + depth
				s.Git("", "clone", "-q", depth, "--no-tags", "--branch=feature", "file://"+s.Path("origin"), dir)
				s.Git(dir, "remote", "add", "upstream", "file://"+s.Path("origin"))
				for entry := range strings.FieldsSeq(c.env) {
					name, value, _ := strings.Cut(entry, "=")
					t.Setenv(name, value)
				}
				s.follow(dir, c.missing, func() error {
					r, ref := s.open(dir), c.against
					if ref == "" {
						base, err := r.BaseRef(t.Context())
						if err != nil {
							return err
						}
						ref = base.Commit
					}
					_, err := r.MergeBase(t.Context(), ref)
					return err
				})
				if s.open(dir).IsShallow() {
					t.Error("the hint leaves a shallow clone")
				}
			})
		}
	}
}

func TestOtherHintsRemoveTheError(t *testing.T) {
	const (
		shallow = `git clone -q --depth=1 --no-single-branch "file://$PWD/origin" "it's"; cd "it's"; `
		full    = `git clone -q origin "it's"; cd "it's"; `
	)
	for _, c := range []struct {
		name, setup, dir string
		missing          Missing
		ask              func(sandbox, *Repo) (any, error)
	}{
		{"no repository", `mkdir "it's"`, "", Repository, nil},
		{"another owner", full, "", Ownership, nil},
		{"no commits", `git init -q "it's"`, "it's", Commits, func(s sandbox, r *Repo) (any, error) { return r.Head(s.Context()) }},
		{"no parent", shallow, "it's", FullHistory, func(s sandbox, r *Repo) (any, error) { return r.BaseRef(s.Context()) }},
		{"no ancestor", shallow, "it's", Ref, func(s sandbox, r *Repo) (any, error) { return r.Resolve(s.Context(), "HEAD~1") }},
		{"no merge-base", shallow, "it's", FullHistory, func(s sandbox, r *Repo) (any, error) { return r.MergeBase(s.Context(), "feature") }},
		{"no history", shallow, "it's", FullHistory, func(s sandbox, r *Repo) (any, error) {
			return r.FirstParentHistory(s.Context(), "HEAD", "file", "")
		}},
		{"partial clone", `git -C origin config uploadpack.allowFilter true; git clone -q --filter=blob:none "file://$PWD/origin" "it's"`, "it's", Object,
			func(s sandbox, r *Repo) (any, error) {
				tree, err := r.Tree(s.Context(), "origin/feature")
				if err != nil {
					return nil, err
				}
				return tree.ReadFile("new")
			}},
		{"conflict", full + `mkdir sub; for b in a b; do git checkout -q -b $b main; echo $b >'a file'; git add .; git commit -qm $b; done; git merge a || true`, "it's/sub", Merge,
			func(s sandbox, r *Repo) (any, error) { return r.Index(s.Context()) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := newSandbox(t)
			s.origin()
			s.shell("", c.setup)
			if c.missing == Ownership {
				t.Setenv("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")
			}
			s.follow(c.dir, c.missing, func() error {
				r, err := Open(t.Context(), s.Path("it's"), Offline)
				if err != nil {
					return err
				}
				defer r.Close()
				if c.ask != nil {
					_, err = c.ask(s, r)
				}
				return err
			})
		})
	}
}

func TestBareRepositoryHintGivesAWorktree(t *testing.T) {
	s := newSandbox(t)
	s.origin()
	s.Git("", "clone", "-q", "--bare", "origin", "bare")
	dirs := []string{"bare", "bare/DIR"} // the hint leads to another folder
	s.follow("bare", Worktree, func() error {
		_, err := s.open(dirs[0]).Worktree()
		dirs = dirs[1:]
		return err
	})
}
