package ci

import (
	"fmt"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const withApprover = "version: 1\norg: {approvers: [\"@platform\"]}\n"

// approve commits an approved entry for a change, without the change.
func (r *repo) approve(files ...string) *repo {
	r.t.Helper()
	r.git("add", r.write(files...).accept("--approve=@platform").File)
	r.git("checkout", "-q", "--", ".")
	r.git("clean", "-fdq")
	return r.commit()
}

func TestAnApprovalIsSpentByItsBreakAlone(t *testing.T) {
	enum := func(values string) string { return fmt.Sprintf(`{"enum": [%s]}`, values) }
	const direct, shared = "s/order.json", "lib/kind.json"
	for name, c := range map[string]struct {
		file    string
		between []string // the states that are merged after the approval
		want    int
	}{
		"unused":                    {direct, nil, ExitClean},
		"another edit":              {direct, []string{enum("1") + "\n"}, ExitClean},
		"reverted":                  {direct, []string{enum("1, 2"), enum("1")}, ExitFindings},
		"unused in a shared file":   {shared, nil, ExitClean},
		"reverted in a shared file": {shared, []string{enum("1, 2"), enum("1")}, ExitFindings},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRepo(t).write("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, `{"$ref": "../lib/kind.json"}`)
			r.commit(c.file, enum("1")).approve(c.file, enum("1, 2"))
			for _, state := range c.between {
				r.commit(c.file, state)
			}
			if out, err := r.branch("change").commit(c.file, enum("1, 2")).run(); code(out, err) != c.want {
				t.Errorf("got %v, %v; want exit %d", names(out), err, c.want)
			}
		})
	}
	t.Run("a version file that was deleted", func(t *testing.T) {
		const second = "schemas/events/order/2.json"
		r := newRepo(t).commit("evctl.yaml", withApprover, "schemas/events/order/1.json", enum("1")).approve(second, enum("1, 2"))
		r.commit(second, enum("1, 2")).commit(second, "")
		if out, err := r.branch("change").commit(second, enum("1, 2")).run(); code(out, err) != ExitFindings {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("an entry that is renamed and rewritten", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, enum("1")).approve(direct, enum("1, 2"))
		r.commit(direct, enum("1, 2")).commit(direct, enum("1"))
		entries, _ := filepath.Glob(filepath.Join(r.root, "evctl.accepted", "*"))
		entry := "evctl.accepted/" + filepath.Base(entries[0])
		r.commit(entry, "", "evctl.accepted/cash.yaml", strings.Repeat("# another comment\n", 100)+r.read(entry))
		if out, err := r.branch("change").commit(direct, enum("1, 2")).run(); code(out, err) != ExitFindings {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("an entry that is copied or restored", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, enum("1")).approve(direct, enum("1, 2"))
		entries, _ := filepath.Glob(filepath.Join(r.root, "evctl.accepted", "*"))
		entry := "evctl.accepted/" + filepath.Base(entries[0])
		text := r.read(entry)
		r.commit(direct, enum("1, 2")).commit(direct, enum("1")).commit(entry, "").commit("evctl.accepted/a.yaml", text).commit("evctl.accepted/b.yaml", text)
		if out, err := r.branch("change").commit(direct, enum("1, 2")).run(); code(out, err) != ExitFindings {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("a version file under another name", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}/{version}.json"}]`, "s/o/1.0.0.json", enum("1"))
		r.approve("s/o/1.1.0.json", enum("1, 2")).commit("s/o/1.1.0.json", enum("1, 2")).commit("s/o/1.1.0.json", "")
		if out, err := r.branch("change").commit("s/o/1.1.1.json", enum("1, 2")).run(); code(out, err) != ExitFindings {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("a removal after another edit", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, enum("1"), "s/kept.json", enum("1"))
		r.approve(direct, "").commit(direct, enum("1")+"\n")
		for _, want := range []int{ExitClean, ExitFindings} {
			if out, err := r.commit(direct, "").run(); code(out, err) != want {
				t.Errorf("got %v, %v; want exit %d", names(out), err, want)
			}
			r.commit(direct, enum("1"))
		}
	})
	t.Run("a subject that returns", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}/{version}.json"}]`, "s/o/1.0.0.json", enum("1"), "s/p/1.json", enum("1"))
		r.commit("s/o/1.0.0.json", "").approve("s/o/1.1.0.json", enum("2"))
		if out, err := r.branch("change").commit("s/o/1.1.0.json", enum("2")).run(); code(out, err) != ExitClean {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("a file that latest refers to", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}/{version}.json"}]`, "s/o/1.json", enum("1"),
			"s/o/latest.json", `{"$ref": "../../lib/kind.json"}`, shared, enum("1"))
		r.approve(shared, enum("1, 2")).commit(shared, enum("1, 2")).commit(shared, enum("1"))
		if out, err := r.branch("change").commit(shared, enum("1, 2")).run(); code(out, err) != ExitFindings {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
	t.Run("an approval on a stacked branch", func(t *testing.T) {
		const first, second = "schemas/events/order/1.json", "schemas/events/order/2.json"
		for _, base := range []string{"main", "parent"} {
			r := newRepo(t).commit("evctl.yaml", withApprover+"exceptions: {same-change: allow}\n")
			r.branch("parent").commit(first, enum("1")).branch("child").write(second, enum("1, 2"))
			entry := r.accept("--approve=@platform").File
			if base == "parent" { // a commit that the squash leaves behind
				r.write(entry, regexp.MustCompile(`base: .*`).ReplaceAllString(r.read(entry), `base: "`+strings.Repeat("a", 40)+`"`))
			}
			change := []string{second, enum("1, 2"), entry, r.read(entry)}
			r.commit().git("switch", "-q", "main")
			r.commit(first, enum("1"))
			for i, want := range []int{ExitClean, ExitFindings} {
				if out, err := r.branch(fmt.Sprint("change", i)).commit(change...).run(); code(out, err) != want {
					t.Errorf("%s: got %v, %v; want exit %d", base, names(out), err, want)
				}
				r.git("switch", "-q", "main")
				r.commit(change...).commit(second, "", entry, "")
			}
		}
	})
	t.Run("a push to the base branch", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, enum("1")).approve(direct, enum("1, 2"))
		for _, want := range []int{ExitClean, ExitFindings} {
			if out, err := r.commit(direct, enum("1, 2")).run(); code(out, err) != want {
				t.Errorf("got %v, %v; want exit %d", names(out), err, want)
			}
			r.commit(direct, enum("1"))
		}
	})
	t.Run("a revert", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", withApprover+`schemas: [{path: "s/{subject}.json"}]`, direct, enum("1")).commit(direct, enum("1, 2"))
		if out, err := r.approve(direct, enum("1")).branch("change").commit(direct, enum("1")).run(); code(out, err) != ExitClean {
			t.Errorf("got %v, %v", names(out), err)
		}
	})
}

func TestAShallowCloneCannotTellWhetherAnApprovalIsSpent(t *testing.T) {
	const file = "schemas/events/order/1.json"
	r := newRepo(t).commit("evctl.yaml", withApprover, file, `{"type": "integer"}`, "schemas/events/kept/1.json", `{"type": "string"}`)
	r.approve(file, "").commit().branch("change").commit(file, "")
	for depth, want := range map[string]int{"--depth=2": ExitNotRun, "--depth=4": ExitClean} {
		clone := &repo{t, t.TempDir()}
		clone.git("clone", "-q", depth, "file://"+r.root, ".")
		if out, err := clone.run(against("HEAD~1")); code(out, err) != want {
			t.Errorf("%s: got %v, %v; want exit %d", depth, names(out), err, want)
		}
	}
}
