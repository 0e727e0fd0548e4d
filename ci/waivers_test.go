package ci

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/renames"
	"github.com/evctl/evctl/internal/devtools/sample"
	"github.com/evctl/evctl/internal/git"
)

// A codeModel is a method with a dual write, which publishes through a helper.
type codeModel struct{ folder, receiver, method, helper, topic string }

func firstCode() codeModel { return codeModel{"code/parcels", "Depot", "Ship", "emit", "parcels"} }

func (m codeModel) files() []string {
	return []string{"go.mod", "module example.com/depot\n\ngo 1.24\n", m.folder + "/ship.go", fmt.Sprintf(`package %s

type Ports interface {
	//evctl:store
	Save(id string) error
	//evctl:publish
	Send(topic string) error
}

type %[2]s struct{ Ports Ports }

func (d *%[2]s) %[4]s(topic string) error { return d.Ports.Send(topic) }

func (d *%[2]s) %[3]s(id string) error {
	if err := d.Ports.Save(id); err != nil {
		return err
	}
	return d.%[4]s(%[5]q)
}
`, path.Base(m.folder), m.receiver, m.method, m.helper, m.topic)}
}

// refactored moves the package, or renames the method, its type or its helper.
func (m codeModel) refactored(kind int) codeModel {
	*[]*string{&m.folder, &m.method, &m.receiver, &m.helper}[kind] += "x"
	return m
}

func (r *repo) writeCode(m codeModel) *repo {
	r.git("rm", "-rqf", "--ignore-unmatch", "code")
	return r.write(m.files()...)
}

// advance puts what is written on main, and goes on with a pull request.
func (r *repo) advance() *repo {
	r.commit().git("branch", "-f", "main")
	return r
}

func exceptionWith(rule, match string) string {
	return "exceptions:\n  - id: EX-2026-100\n    rules: [" + rule + "]\n    match: " + match +
		"\n    reason: agreed\n    owner: '@orders'\n    filed_at: 2026-10-01\n" + approved
}

const approversConfig = "org: {approvers: ['@platform']}\n"

// withWaiver returns a pull request whose base branch has a break or a dual write, and a waiver for that.
func withWaiver(t *testing.T, about, waiver string) *repo {
	config := "version: 1\nschemas: [{path: 'events/{subject...}.avsc'}]\n"
	r := newRepo(t).commitModel(firstModel(".avsc"), "evctl.yaml", config).branch("change")
	if about == "code" {
		r.writeCode(firstCode()).advance()
	} else {
		r.commitModel(firstModel(".avsc").broken(0, 0)).advance()
	}
	switch waiver {
	case "accepted":
		r.accept("--all")
	case "baseline":
		r.must(all, writeBaseline)
	case "exception":
		found := r.must(all, func(o *Options) { o.Identify = true }).Findings
		text := exceptionsFor(found)
		if about == "code" {
			text = exceptionWith(found[0].Rule, fmt.Sprintf("{fingerprint: %q}", found[0].ID()))
		}
		r.write("evctl.yaml", config+approversConfig, exceptionsFile, text)
	}
	return r.advance()
}

// All kinds of waiver give one answer to whether a finding is still the same.
func TestWaiversAgree(t *testing.T) {
	t.Parallel()
	unbroken, first := firstModel(".avsc"), firstCode()
	broken := unbroken.broken(0, 0)
	moved, shifted := broken.clone(), broken.clone()
	moved.file = "events/shop/order.avsc"
	shifted.outer = slices.Insert(shifted.outer, 0, fieldModel{"note", "string", 60, false})
	movedCode, renamed := first.refactored(0), first.refactored(1)
	const file = "code/parcels/ship.go"
	rows := []struct {
		about, name string
		open        int // errors that nothing waives
		edit        func(*repo)
	}{
		{"schema", "move", 0, func(r *repo) { r.commitModel(moved) }},
		{"schema", "rebase", 0, func(r *repo) { r.commitModel(shifted).advance().edit(broken.file, `"doc": "0"`, `"doc": "1"`) }},
		{"schema", "copy", 1, func(r *repo) {
			r.write("events/b.avsc", unbroken.text()).advance().write("events/b.avsc", broken.text())
		}},
		{"schema", "repeat after a revert", 1, func(r *repo) { r.commitModel(unbroken).advance().commitModel(broken) }},
		{"schema", "another value", 1, func(r *repo) { r.commitModel(unbroken.broken(0, 1)) }},
		{"code", "move", 0, func(r *repo) { r.writeCode(movedCode) }},
		{"code", "rename", 0, func(r *repo) { r.writeCode(renamed) }},
		{"code", "rename and edit", 0, func(r *repo) { r.writeCode(renamed).edit(file, "if err", "println(id)\nif err") }},
		{"code", "rename everything", 0, func(r *repo) { r.writeCode(renamed.refactored(0).refactored(2).refactored(3)) }},
		{"code", "rename a method of an interface", 0, func(r *repo) { r.edit(file, "Send(", "Post(").edit(file, ".Send(", ".Post(") }},
		{"code", "rename the module", 0, func(r *repo) { r.edit("go.mod", "depot", "depot/v2") }},
		{"code", "rebase onto a move", 0, func(r *repo) { r.writeCode(movedCode).advance().writeCode(movedCode.refactored(1)) }},
		{"code", "rename in the root folder", 0, func(r *repo) {
			r.git("mv", file, "ship.go")
			r.advance().edit("ship.go", "Ship", "Dispatch")
		}},
		{"code", "revert of a move", 0, func(r *repo) { r.writeCode(movedCode).advance().writeCode(first) }},
		{"code", "copy", 1, func(r *repo) { r.write(movedCode.files()...) }},
		{"code", "move and copy", 1, func(r *repo) { r.writeCode(movedCode).write(movedCode.refactored(0).files()...) }},
		{"code", "copy under the former name", 1, func(r *repo) { r.writeCode(movedCode).advance().write(first.files()...) }},
		{"code", "further occurrence", 1, func(r *repo) { r.writeCode(renamed).edit(file, "return d.emit", "d.emit(\"more\")\nreturn d.emit") }},
		{"code", "another value", 1, func(r *repo) { r.writeCode(renamed).edit(file, `"parcels"`, `"refunds"`) }},
	}
	for i, row := range rows {
		waivers := []string{"baseline", "exception", "inheritance", "accepted"}
		if row.about == "code" {
			waivers = waivers[:3] // only a break can be accepted
		}
		for _, waiver := range sample.Of(slices.Concat(waivers[i%len(waivers):], waivers[:i%len(waivers)])) { // a sample has one kind for each row
			t.Run(strings.Join([]string{row.about, row.name, waiver}, ","), func(t *testing.T) {
				t.Parallel()
				r := withWaiver(t, row.about, waiver)
				row.edit(r)
				r.commit().wantOpen(row.open, "the pull request")
				if row.open > 0 || waiver == "inheritance" {
					return
				}
				r.advance().git("checkout", "-q", "main")
				if waiver == "baseline" {
					r.must(all, writeBaseline)
				}
				r.commit().wantOpen(0, "main", all)
			})
		}
	}
}

// The fingerprint of a call through an interface has the method's name without the type.
func TestADirectCallOfARenamedInterfaceMethodStaysKnown(t *testing.T) {
	t.Parallel()
	const file = "code/parcels/ship.go"
	for _, hasBaseline := range []bool{false, true} {
		r := newRepo(t).write(firstCode().files()...)
		r.edit(file, "return d.emit(", "d.Ports.Send(`early`)\nreturn d.Ports.Send(")
		r.commit("evctl.yaml", "version: 1\n").branch("change")
		if hasBaseline {
			r.must(all, writeBaseline)
			r.advance()
		}
		r.write(file, strings.ReplaceAll(r.read(file), "Send(", "Post("))
		r.commit().wantOpen(0, "the pull request")
		if hasBaseline {
			r.advance().wantOpen(0, "main", all)
		}
	}
}

// The go command must list the base branch's module, whose go.mod is no longer on the disk.
func TestAMovedModuleInheritsItsFindings(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name, from   string
		hasWorkspace bool
	}{{"from a folder", "services/depot", false}, {"from the root", ".", false}, {"in a workspace", "services/depot", true}} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			r := newRepo(t)
			writeModule := func(folder string) {
				for file := range slices.Chunk(firstCode().files(), 2) {
					r.write(path.Join(folder, file[0]), file[1])
				}
				if row.hasWorkspace {
					r.write("go.work", "go 1.24\nuse ./"+folder+"\n")
				}
			}
			writeModule(row.from)
			r.commit("evctl.yaml", "version: 1\n").branch("change")
			r.git("rm", "-rq", path.Join(row.from, "go.mod"), path.Join(row.from, "code"))
			writeModule("depot")
			r.commit().wantOpen(0, "the move")
			writeModule("copy")
			r.commit().wantOpen(1, "the move and a copy")
		})
	}
}

// shallowAfterMove returns a clone of main that lacks the commit which moved the waived code.
func shallowAfterMove(t *testing.T, waiver string) *repo {
	r := withWaiver(t, "code", waiver).writeCode(firstCode().refactored(0)).advance()
	r.git("rm", "-rq", "events") // a schema would need the whole history
	r.advance().write("README.md", "Depot").advance()
	clone := &repo{t, t.TempDir()}
	clone.git("clone", "-q", "--depth=2", "--branch=main", "file://"+r.root, ".")
	return clone
}

func TestAShallowCloneKeepsTheBaselineOfMovedCode(t *testing.T) {
	t.Parallel()
	clone := shallowAfterMove(t, "baseline")
	out := clone.must(all, writeBaseline)
	if notes := strings.Join(out.Notes, "\n"); !strings.Contains(notes, "--unshallow") {
		t.Errorf("the notes do not name the cause:\n%s", notes)
	}
	if text := clone.read("evctl.baseline.yaml"); !strings.Contains(text, "lint/dual-write") {
		t.Errorf("the entry is gone:\n%s", text)
	}
}

func TestAShallowCloneKeepsTheExceptionOfMovedCode(t *testing.T) {
	t.Parallel()
	aMonthLater := func(o *Options) { o.Now = o.Now.AddDate(0, 1, 0) }
	for _, f := range shallowAfterMove(t, "exception").must(all, aMonthLater).Findings {
		if f.Rule == "exception/unused" {
			t.Error(f.Message)
		}
	}
}

// wantOpen requires a number of errors that nothing waives, and returns their places.
func (r *repo) wantOpen(want int, when string, options ...func(*Options)) (open []string) {
	r.t.Helper()
	for _, f := range r.must(options...).Findings {
		if f.Severity == evctl.Error && !f.Waived() {
			open = append(open, f.Rule+" "+f.Position.File)
		}
	}
	if len(open) != want {
		r.t.Fatalf("%s has the errors %q, want %d", when, open, want)
	}
	return open
}

func TestAnExceptionForAServiceCoversItsCode(t *testing.T) {
	t.Parallel()
	const contract = "apiVersion: evctl/v1\nkind: Service\nmetadata: {name: %s, owner: '@depot'}\nspec: {}\n"
	nested := firstCode()
	nested.folder = "billing/parcels"
	r := newRepo(t).write(firstCode().files()...).write(nested.files()...).write("evctl.yaml", "version: 1\n"+approversConfig,
		"contract.yaml", fmt.Sprintf(contract, "depot"), "billing/contract.yaml", fmt.Sprintf(contract, "billing"))
	for _, row := range [][3]string{
		{"lint/dual-write", "{service: depot}", "billing"},
		{"lint/dual-write", "{service: billing}", "code"},
		{"lint/dual-write", "{subject: depot}", "billing code"},
		{"lint/dual-write", "{service: depot, operations: [ship]}", "billing code"},
		{"lint/publish-in-tx", "{service: depot}", "billing code"},
	} {
		folders := strings.Fields(row[2])
		open := r.commit(exceptionsFile, exceptionWith(row[0], row[1])).wantOpen(len(folders), row[1], all, only("lint"))
		if !strings.Contains(open[0], folders[0]) {
			t.Errorf("%s leaves %q", row[1], open)
		}
	}
}

func TestRenamesInJavaAndKotlin(t *testing.T) {
	for file, text := range map[string]string{
		"Depot.java": "package %s;\npublic class Depot {\n    public void %s(String id) {\n        kafka.send(id);\n    }\n}\n",
		"Depot.kt":   "package %s\nclass Depot(val kafka: Kafka) {\n    fun %s(id: String) {\n        kafka.send(id)\n    }\n}\n",
	} {
		state := func(pkg, method string) change.Snapshot {
			return change.Snapshot{Files: fstest.MapFS{pkg + "/" + file: {Data: fmt.Appendf(nil, text, pkg, method)}}}
		}
		edits := []git.Change{{Kind: git.Renamed, Old: "a/" + file, Path: "b/" + file}}
		tracer := renames.Tracer{Change: &change.Change{Ancestor: state("a", "ship"), Head: state("b", "dispatch"), Edits: edits}}
		if f := tracer.OfChange().Forward(evctl.Finding{Rule: "lint/dual-write", Subject: "a.Depot.ship"}); f.Subject != "b.Depot.dispatch" {
			t.Errorf("%s: the subject becomes %s", file, f.Subject)
		}
	}
}
