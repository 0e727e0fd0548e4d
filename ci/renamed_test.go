package ci

import (
	"strings"
	"testing"
)

func TestRenamedFileNamesTheEntryThatKeepsItsSubject(t *testing.T) {
	record := []byte(`{"type": "record", "name": "Paid", "fields": []}`)
	r, _ := play(t, map[string][]byte{
		"1/evctl.yaml":          []byte(`{version: 1, schemas: [{path: "events/{subject}.avsc", root: events}]}`),
		"1/events/paid.avsc":    record,
		"pr/events/paid.avsc":   []byte("(deleted)\n"),
		"pr/events/booked.avsc": record,
	})
	found := r.must().Findings
	if len(found) != 1 || !strings.Contains(found[0].Message, "renamed to events/booked.avsc") ||
		!strings.Contains(found[0].Remedy, `{path: "events/booked.avsc", subject: "paid", root: "events"}`) {
		t.Errorf("got %+v", found)
	}
}

const byFileName = "version: 1\nschemas: [{path: '**/{subject}.avsc'}]\n"

// land accepts the breaks of the work tree, and merges them into main.
func (r *repo) land() *repo {
	r.git("checkout", "-qB", "change")
	r.git("add", "-A")
	r.accept()
	r.commit().git("checkout", "-qB", "main")
	return r
}

func TestANameThatPassesToAnotherFile(t *testing.T) {
	t.Parallel()
	withTwin := func(t *testing.T) *repo {
		r := newRepo(t).commit("evctl.yaml", byFileName, "old/paid.avsc", avroRecord("A", "int", ""))
		r.git("mv", "old", "shop")
		r.commit().write("shop/paid.avsc", avroRecord("A", "string", "")).land()
		return r.commit("billing/paid.avsc", paid)
	}
	for name, leave := range map[string][]string{"renamed": {"mv", "shop/paid.avsc", "shop/settled.avsc"}, "deleted": {"rm", "-q", "shop/paid.avsc"}} {
		t.Run("the first file is "+name, func(t *testing.T) {
			r := withTwin(t).branch("leave")
			r.git(leave...)
			remedy := find(t, r.must(), "registry/subject-removed").Remedy
			if !strings.Contains(remedy, `{path: "billing/paid.avsc", subject: "billing/paid"}`) {
				t.Errorf("the removal does not say how the second file keeps its name: %s", remedy)
			}
			if out := r.land().commit().must(all); code(out, nil) != ExitClean {
				t.Errorf("main has %v", names(out))
			}
		})
	}
	t.Run("a moved second file never had the name", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", byFileName, "shop/paid.avsc", avroRecord("A", "int", ""))
		r.commit("old/paid.avsc", avroRecord("A", "int", "")).write("shop/paid.avsc", avroRecord("A", "string", "")).land()
		r.commit("old/paid.avsc", avroRecord("A", "string", "")).git("mv", "old", "billing")
		if out := r.commit().commit().must(all); code(out, nil) != ExitFindings {
			t.Errorf("the first file's entry covers the second file's break: %v", names(out))
		}
	})
	t.Run("a later break is not under the former name", func(t *testing.T) {
		r := newRepo(t).commit("evctl.yaml", byFileName, "paid.avsc", avroRecord("A", "int", ""))
		r.git("mv", "paid.avsc", "settled.avsc")
		r.land().commit("paid.avsc", avroRecord("A", "int", ""))
		r.write("paid.avsc", avroRecord("A", "string", "")).land()
		if out := r.commit("settled.avsc", avroRecord("A", "string", "")).commit().must(all); code(out, nil) != ExitFindings {
			t.Errorf("the new file's entry covers the renamed file's break: %v", names(out))
		}
	})
}

func TestAnAcceptedRenameAfterAColleaguesEdit(t *testing.T) {
	t.Parallel()
	for edit, want := range map[string]int{wider: ExitClean, renamedRequired: ExitFindings} {
		r := newRepo(t).commit("evctl.yaml", byFileName, "paid.avsc", paid).branch("rename")
		r.git("mv", "paid.avsc", "settled.avsc")
		r.accept()
		r.commit().git("checkout", "-q", "main")
		r.commit("paid.avsc", edit).git("checkout", "-q", "rename")
		expect := func(when string, options ...func(*Options)) {
			if out := r.must(options...); code(out, nil) != want {
				t.Errorf("%s: want exit %d, got %v after the edit to\n%s", when, want, names(out), edit)
			}
		}
		expect("behind main")
		r.git("rebase", "-q", "main")
		expect("rebased")
		r.git("checkout", "-qB", "main")
		expect("merged", all)
	}
}
