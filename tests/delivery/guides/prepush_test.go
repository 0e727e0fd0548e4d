package guides

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl/tests/support/evctltest"
)

const dualWrite = `package shop

type Backend interface {
	//evctl:store
	Save() error
	//evctl:publish
	Ping() error
}

func Place(b Backend) {
	b.Save()
	b.Ping()
}
`

// The page ends on the branch "text", with a break that is not committed.
func TestPrePushRecipe(t *testing.T) {
	all := guides(t)
	s := newStage(t, evctltest.Path(t))
	s.play(all[slices.IndexFunc(all, func(p page) bool { return p.name == "docs/manual/hooks.md" })])
	write(t, filepath.Join(s.dir, "../shop.go"), dualWrite)
	for _, step := range []struct{ name, command, stop string }{
		{"the first push", "git init -q --bare ../origin && git remote add origin $PWD/../origin && git push -qu origin main", ""},
		{"a break that is only staged", "git add . && git push -q origin text", ""},
		{"an earlier commit", "git commit -qm break && git commit -q --allow-empty -m later && git push -q origin text", "[compat/"},
		{"a fix that is only staged", "git checkout -q main paid.avsc && git push -q origin text", "[compat/"},
		{"another branch", "git switch -qf main && git push -q origin main:a text main:z", "[compat/"},
		{"to the base branch", "git push -q origin text:main", "[compat/"},
		{"a deletion", "git switch -q text && git push -q origin :text", ""},
		{"a tag", "git tag -m one v1 main && git push -q origin v1", ""},
		{"an accepted break", "evctl accept --reason intended >/dev/null && git add . && git commit -qm accept && git push -q origin text", ""},
		{"no shared history", "git switch -q --orphan pages && git commit -q --allow-empty -m pages && git push -q origin pages", ""},
		{"code, from a linked work tree", "go telemetry off && git worktree add -qb code ../code main && cd ../code && cp ../shop.go . && " +
			"go mod init shop.example && git add . && git commit -qm code && git push -q origin code", "[lint/dual-write]"},
		{"no checkout is left", `test "$(ls ../shop/.git/worktrees)" = code`, ""},
	} {
		out, code := s.execute(step.command)
		if passes := step.stop == ""; (code == 0) != passes || (out == "") != passes || !strings.Contains(out, step.stop) {
			t.Fatalf("%s: exit code %d, want the output %q:\n%s", step.name, code, step.stop, out)
		}
	}
}
