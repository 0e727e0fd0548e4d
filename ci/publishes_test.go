package ci

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// shopFile returns a Go file with some declarations.
func shopFile(code string) string {
	return "package shop\nimport (\"database/sql\"; \"github.com/nats-io/nats.go\")\nvar _ *nats.Conn\n" + code + "\n"
}

// newShop returns a module with a helper that runs a closure after its commit. The comment stands at that call.
func newShop(t *testing.T, comment string) *repo {
	return newRepo(t).write(
		"evctl.yaml", "version: 1\n",
		"go.mod", "module shop.example\ngo 1.24\nrequire github.com/nats-io/nats.go v1.0.0\nreplace github.com/nats-io/nats.go => ./third_party/nats\n",
		"third_party/nats/go.mod", "module github.com/nats-io/nats.go\n",
		"third_party/nats/nats.go", "package nats\ntype Conn struct{}\nfunc (*Conn) Publish(subject string, data []byte) error { return nil }\n",
		"run.go", shopFile(`var db *sql.DB
var nc *nats.Conn
func announce() { nc.Publish("closed", nil) }
type Work struct{ Do func(*sql.Tx) func() }
func Run(w Work) {
	tx, _ := db.Begin()
	after := w.Do(tx)
	if err := tx.Commit(); err != nil { return }
	after() `+comment+"\n}"))
}

const (
	closeOrders = `tx.Exec("UPDATE orders SET closed = true")`
	sendClosed  = `nc.Publish("closed", nil)`
)

func aroundCommit(before, after string) string {
	return shopFile(fmt.Sprintf("func Close(db *sql.DB) {\ntx, _ := db.Begin()\n%s\n%s\nif err := tx.Commit(); err != nil { return }\n%s\n}", closeOrders, before, after))
}

func userOfRun(name, write, publish string) string {
	return shopFile(fmt.Sprintf("func %s() {\nRun(Work{Do: func(tx *sql.Tx) func() {\n%s\nreturn func() {\n%s\n}\n}})\n}", name, write, publish))
}

// publishWaivers returns the files of each kind of waiver for the only call of a function, as release 0.5 stored them.
func publishWaivers(rule, subject, label string) map[string][]string {
	id := func(key string) string {
		return evctl.Finding{Rule: rule, Subject: subject, Path: "nats.go.Conn.Publish", Key: key}.ID()
	}
	exception := func(match string) []string {
		return []string{"evctl.yaml", "version: 1\n" + approversConfig, exceptionsFile, exceptionWith(rule, match)}
	}
	return map[string][]string{
		"baseline":    {"evctl.baseline.yaml", fmt.Sprintf("findings: [{id: %q, rule: %s, subject: %s, since: 2026-10-01}]\n", id(label+" 0"), rule, subject)},
		"fingerprint": exception(fmt.Sprintf("{fingerprint: %q}", id("sql.Tx.Exec orders|nats.go.Conn.Publish "))),
		"subject":     exception("{subject: " + subject + "}"),
		"comment":     nil,
	}
}

func TestAPublishStaysKnownBehindTheCommit(t *testing.T) {
	for waiver, files := range publishWaivers("lint/publish-in-tx", "shop.Close", "(*github.com/nats-io/nats.go.Conn).Publish closed") {
		t.Run(waiver, func(t *testing.T) {
			t.Parallel()
			comment := ""
			if waiver == "comment" {
				comment = " //evctl:ignore lint/publish-in-tx a nightly job repeats it"
			}
			send := sendClosed + comment
			r := newShop(t, "").write(files...).commit("close.go", aroundCommit(send, "")).branch("change")
			r.wantOpen(0, "the base branch", all)
			r.write("close.go", aroundCommit(send, send)).wantOpen(1, "a copy")
			r.write("close.go", aroundCommit("", send+"\n"+send)).wantOpen(1, "a move and a copy")
			other := strings.Replace(send, "closed", "archived", 1)
			r.write("close.go", aroundCommit(send, other)).wantOpen(1, "a further topic")
			if r.write("close.go", aroundCommit("", other)); waiver == "baseline" {
				r.wantOpen(0, "another topic", all)
			} else {
				r.wantOpen(1, "another topic")
			}
			r.write("close.go", aroundCommit("", send)).wantOpen(0, "a move", all)
			r.write("close.go", userOfRun("Close", closeOrders, "announce()"+comment)).wantOpen(0, "a move into a closure and a callee", all)
		})
	}
}

func TestTheEntryOfAMovedPublishCoversNoNewCallInItsPlace(t *testing.T) {
	for waiver, files := range publishWaivers("lint/publish-in-tx", "shop.Close", "(*github.com/nats-io/nats.go.Conn).Publish closed") {
		t.Run(waiver, func(t *testing.T) {
			t.Parallel()
			r := newShop(t, "").write(files...).commit("close.go", aroundCommit("", sendClosed)).branch("change")
			r.commit("close.go", aroundCommit(sendClosed, sendClosed)).wantOpen(1, "a second call")
		})
	}
}

func TestAUserWhoseCallbackIsSetElsewhereIsReported(t *testing.T) {
	helpers := shopFile(`type Steps struct{ Do func(*sql.Tx); After func() }
func save(tx *sql.Tx) { ` + closeOrders + ` }
func RunSteps(s *Steps) {
	tx, _ := db.Begin()
	s.Do(tx)
	if err := tx.Commit(); err != nil { return }
	s.After()
}
func Forward(s *Steps) { RunSteps(s) }
func firstSteps() *Steps { return &Steps{Do: save, After: announce} }
func (s *Steps) Run() { tx, _ := db.Begin(); s.Do(tx); tx.Commit(); s.After() }
func (s *Steps) Start() { s.Run() }
func (s *Steps) finish() { s.After() }
func finish(_ int, s *Steps) { s.finish() }
func Deep(s *Steps) { db.Exec("DELETE FROM orders"); finish(0, s) }
func Async(s *Steps) { db.Exec("DELETE FROM orders"); go func() { s.After() }() }
func First() { RunSteps(firstSteps()) }
func FirstMethod() { firstSteps().Start() }
func FirstDeep() { Deep(firstSteps()) }
func FirstAsync() { Async(firstSteps()) }
type Service struct{ notify func() }
func NewService() *Service { return &Service{notify: announce} }
func (s *Service) Close() { db.Exec("DELETE FROM orders"); s.notify() }`)
	for call, want := range map[string]int{
		"RunSteps(build())":                                      1,
		"RunSteps(&shared)":                                      1,
		"Forward(build())":                                       1,
		"Forward(&Steps{Do: save, After: announce})":             1,
		"s := Steps{Do: save}; s.After = announce; RunSteps(&s)": 1,
		"Forward(&Steps{Do: save, After: func() {}})":            0,
		"steps := build(); steps.Run()":                          1,
		"shared.Run()":                                           1,
		"build().Start()":                                        1,
		"Deep(build())":                                          1,
		"Async(build())":                                         1,
		"s := Steps{Do: save, After: func() {}}; s.Start()":      0,
		"Deep(&Steps{After: func() {}})":                         0,
		"build().finish()":                                       0,
		"NewService().Close()":                                   0,
	} {
		t.Run(call, func(t *testing.T) {
			t.Parallel()
			r := newShop(t, "").commit("helpers.go", helpers).branch("change")
			r.commit("second.go", `package shop
var shared = Steps{Do: save, After: announce}
func build() *Steps { return &Steps{Do: save, After: announce} }
func Second() { `+call+" }\n")
			var open []string
			for _, f := range r.must().Findings {
				if f.Severity >= evctl.Warning && !f.Waived() {
					open = append(open, f.Subject)
				}
			}
			if len(open) != want || want > 0 && open[0] != "shop.Second" {
				t.Errorf("got findings in %q, want %d in shop.Second", open, want)
			}
		})
	}
}

func TestANewDoubtIsReportedAtTheNewCall(t *testing.T) {
	archive := func(calls ...string) string { // the calls start in line 6
		return shopFile("func Archive(db *sql.DB) {\ndb.Exec(`SELECT archive_orders()`)\n" + strings.Join(calls, "\n") + "\n}")
	}
	const rule, sendOther = "lint/undecided", `nc.Publish("other", nil)`
	stored := evctl.Finding{Rule: rule, Subject: "shop.Archive", Path: "publish", Key: "(*github.com/nats-io/nats.go.Conn).Publish 0"}.ID()
	for waiver, files := range map[string][]string{
		"none":      nil,
		"baseline":  {"evctl.baseline.yaml", fmt.Sprintf("findings: [{id: %q, rule: %s, since: 2026-10-01}]\n", stored, rule)},
		"exception": {"evctl.yaml", "version: 1\n" + approversConfig, exceptionsFile, exceptionWith(rule, fmt.Sprintf("{fingerprint: %q}", stored))},
	} {
		t.Run(waiver, func(t *testing.T) {
			t.Parallel()
			r := newShop(t, "").write(files...).commit("archive.go", archive(sendClosed, "println()")).branch("change")
			for code, want := range map[string][]int{
				archive(sendOther, sendClosed):               {6},
				archive(sendClosed, sendOther):               {7},
				archive(sendOther, sendClosed, sendOther):    {6, 8},
				archive(sendClosed, sendClosed, "println()"): {6},
				archive("// a comment", sendOther):           nil,
			} {
				var lines []int
				for _, f := range r.write("archive.go", code).must().Findings {
					if f.Rule == rule && !f.Waived() {
						lines = append(lines, f.Position.Line)
					} else if f.Rule == rule && f.ID() != stored {
						t.Errorf("the old call has the fingerprint %s, want %s", f.ID(), stored)
					}
				}
				if !slices.Equal(lines, want) {
					t.Errorf("got doubts in lines %v, want %v:\n%s", lines, want, code)
				}
			}
		})
	}
}

func TestOneOfTwoEqualPublishesMoves(t *testing.T) {
	t.Parallel()
	twice := sendClosed + "\n" + sendClosed
	r := newShop(t, "").commit("close.go", aroundCommit(twice, sendClosed)).branch("change")
	r.write("close.go", aroundCommit(sendClosed, twice)).wantOpen(0, "a move")
	r.write("close.go", aroundCommit(twice, twice)).wantOpen(1, "a copy")
}

func TestAMovedPublishGetsThePoolInPlaceOfTheTransaction(t *testing.T) {
	t.Parallel()
	notify := shopFile("type Pool struct{ *sql.DB }\nfunc notify(handle any) { announce() }")
	r := newShop(t, "").commit("notify.go", notify, "close.go", aroundCommit("notify(tx)", "")).branch("change")
	r.write("close.go", aroundCommit("", "notify(Pool{db})")).wantOpen(0, "a move")
}

func TestAWaiverOfAHelperCoversNoNewUser(t *testing.T) {
	for waiver, files := range publishWaivers("lint/dual-write", "shop.Run", "") {
		t.Run(waiver, func(t *testing.T) {
			t.Parallel()
			comment := ""
			if waiver == "comment" {
				comment = "//evctl:ignore lint/dual-write a nightly job repeats it"
			}
			r := newShop(t, comment).write(files...)
			for _, name := range []string{"A", "B", "C", "D", "E"} { // more users than a call site keeps equal effects
				r.write(name+".go", userOfRun(name, closeOrders, sendClosed))
			}
			r.commit().branch("change").wantOpen(0, "the base branch", all)
			r.commit("new.go", userOfRun("Show", "", sendClosed)).wantOpen(0, "a user without a write", all)
			open := r.commit("new.go", userOfRun("NewOrder", closeOrders, sendClosed)).wantOpen(1, "a new user")
			if open[0] != "lint/dual-write new.go" {
				t.Errorf("got %s", open[0])
			}
		})
	}
}

func TestEachUserOfAHelperHasItsOwnFinding(t *testing.T) {
	helpers := shopFile(`type Bus struct{}
func (Bus) Announce() { announce() }
func quiet() {}
func save(tx *sql.Tx) { ` + closeOrders + ` }
func With(do func(*sql.Tx) (func(), error)) {
	tx, _ := db.Begin()
	after, _ := do(tx)
	if err := tx.Commit(); err != nil { return }
	after()
}
func Forward(do func(*sql.Tx) (func(), error)) { With(do) }
type Steps struct{ Do func(*sql.Tx); After func() }
func RunSteps(s *Steps) {
	tx, _ := db.Begin()
	s.Do(tx)
	if err := tx.Commit(); err != nil { return }
	s.After()
}`)
	for name, call := range map[string]string{
		"result of a parameter": "With(func(tx *sql.Tx) (func(), error) { save(tx); return %s, nil })",
		"forwarded parameter":   "Forward(func(tx *sql.Tx) (func(), error) { save(tx); return %s, nil })",
		"result of a field":     "Run(Work{Do: func(tx *sql.Tx) func() { save(tx); return %s }})",
		"field":                 "steps := Steps{Do: save, After: %s}; RunSteps(&steps)",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			user := func(name, after string) string {
				return shopFile("var _ *sql.DB\nfunc " + name + "() { " + fmt.Sprintf(call, after) + " }")
			}
			r := newShop(t, "").commit("helpers.go", helpers, "first.go", user("First", "announce")).branch("change")
			r.commit("second.go", user("Second", "quiet")).wantOpen(0, "a user without a publish")
			for _, after := range []string{"announce", "Bus{}.Announce", "func() { announce() }"} {
				if open := r.write("second.go", user("Second", after)).wantOpen(1, after); open[0] != "lint/dual-write second.go" {
					t.Errorf("%s: got %s", after, open[0])
				}
			}
		})
	}
}

func TestAPublishStaysKnownWhenTheTypeOfItsArgumentMoves(t *testing.T) {
	t.Parallel()
	sender := func(calls string) string {
		imports := `import ("shop.example/shared"; "shop.example/payloads"; `
		return strings.Replace(aroundCommit("", calls), "import (", imports, 1) + "var _ = shared.V + payloads.V\n"
	}
	const types = "\nconst V = 1\ntype Event[T any] struct{}\ntype Other struct{}\n"
	const old, moved = "e := &shared.Event[any]{}; emit(e)", "event := &payloads.Event[any]{}; emit(event)"
	r := newShop(t, "").write(publishWaivers("lint/dual-write", "shop.Close", "shop.example.emit shared.Event")["baseline"]...)
	r.write("shared/a.go", "package shared"+types, "payloads/a.go", "package payloads"+types)
	r.commit("emit.go", "package shop\nfunc emit(any) { announce() }\n", "close.go", sender(old)).branch("change")
	r.wantOpen(0, "the base branch", all)
	r.write("close.go", sender(old+"\n"+moved)).wantOpen(1, "a copy")
	r.write("close.go", sender("e := &shared.Other{}; emit(e)")).wantOpen(0, "another event", all)
	r.commit("close.go", sender(moved)).wantOpen(0, "a move", all)
}

func TestTheHookNamesTheDoubtOfItsOwnCommit(t *testing.T) {
	t.Parallel()
	const start = "func Archive(db *sql.DB) {\ndb.Exec(`SELECT archive_orders()`)\n"
	r := newShop(t, "").commit("archive.go", shopFile(start+"}")).branch("change")
	r.commit("archive.go", shopFile(start+sendClosed+"\n}"))
	r.write("archive.go", shopFile(start+"nc.Publish(`other`, nil)\n"+sendClosed+"\n}")).git("add", "archive.go")
	var lines []int
	for _, f := range r.must(func(o *Options) { o.Staged = true }).Findings {
		if !f.Waived() {
			lines = append(lines, f.Position.Line)
		}
	}
	if !slices.Equal(lines, []int{6}) {
		t.Errorf("got findings in lines %v, want one in line 6", lines)
	}
}

func TestARenameInAPackageWithADotKeepsItsDoubtKnown(t *testing.T) {
	t.Parallel()
	const rest = "(db *sql.DB) {\ndb.Exec(`SELECT archive_orders()`)\n" + sendClosed + "\n}"
	r := newShop(t, "").commit("archive.go", shopFile("func Archive"+rest)).branch("change")
	for _, f := range r.write("archive.go", shopFile("func Retire"+rest)).must().Findings {
		if !f.Waived() {
			t.Errorf("the rename is reported: %s", f.Message)
		}
	}
}
