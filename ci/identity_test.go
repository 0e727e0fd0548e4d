package ci

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"path"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/devtools/sample"
)

var identitySeeds = flag.Int("identity-seeds", 21, "histories of TestASettledBreakStaysSettled")

// An eventModel is an event with a nested type and an enum, in any format.
type eventModel struct {
	file         string
	doc          int
	outer, inner []fieldModel
	symbols      []string
}

type fieldModel struct {
	name, kind string // int, string, bool, State or Item
	number     int
	required   bool
}

func firstModel(ending string) eventModel {
	return eventModel{
		file:    "events/order" + ending,
		outer:   []fieldModel{{"total", "int", 1, true}, {"state", "State", 2, true}, {"item", "Item", 3, true}},
		inner:   []fieldModel{{"count", "int", 1, true}, {"price", "int", 2, true}},
		symbols: []string{"A", "B", "C"},
	}
}

func (m eventModel) clone() eventModel {
	m.outer, m.inner, m.symbols = slices.Clone(m.outer), slices.Clone(m.inner), slices.Clone(m.symbols)
	return m
}

func (m eventModel) text() string {
	switch path.Ext(m.file) {
	case ".avsc":
		return m.avro("Order", map[string]bool{})
	case ".proto":
		return m.protobuf()
	}
	return fmt.Sprintf(`{"description": "%d", %s, "$defs": {"Item": {%s}, "State": {"enum": ["%s"]}}}`,
		m.doc, jsonObject(m.outer), jsonObject(m.inner), strings.Join(m.symbols, `", "`))
}

func jsonObject(fields []fieldModel) string {
	var properties, required []string
	for _, f := range fields {
		schema := `"$ref": "#/$defs/` + f.kind + `"`
		if name, ok := map[string]string{"int": "integer", "string": "string", "bool": "boolean"}[f.kind]; ok {
			schema = `"type": "` + name + `"`
		}
		properties = append(properties, fmt.Sprintf("\n%q: {%s}", f.name, schema))
		if f.required {
			required = append(required, `"`+f.name+`"`)
		}
	}
	return fmt.Sprintf(`"type": "object", "required": [%s], "properties": {%s}`, strings.Join(required, ","), strings.Join(properties, ","))
}

// avro declares a named type at its first use, so a new field can move the declaration.
func (m eventModel) avro(kind string, declared map[string]bool) string {
	if declared[kind] || kind == strings.ToLower(kind) {
		return `"` + strings.Replace(kind, "bool", "boolean", 1) + `"`
	}
	declared[kind] = true
	if kind == "State" {
		return `{"type": "enum", "name": "State", "symbols": ["` + strings.Join(m.symbols, `", "`) + `"]}`
	}
	var fields []string
	for _, f := range map[string][]fieldModel{"Order": m.outer, "Item": m.inner}[kind] {
		held := m.avro(f.kind, declared)
		if !f.required {
			held = `["null", ` + held + `], "default": null`
		}
		fields = append(fields, fmt.Sprintf("\n{\"name\": %q, \"type\": %s}", f.name, held))
	}
	return fmt.Sprintf(`{"type": "record", "name": %q, "doc": "%d", "fields": [%s]}`, kind, m.doc, strings.Join(fields, ","))
}

func (m eventModel) protobuf() string {
	message := func(fields []fieldModel) (text string) {
		for _, f := range fields {
			label := map[bool]string{true: "required", false: "optional"}[f.required]
			text += fmt.Sprintf("  %s %s %s = %d;\n", label, strings.NewReplacer("int", "int32", "bool", "double").Replace(f.kind), f.name, f.number)
		}
		return text
	}
	values := ""
	for _, symbol := range m.symbols {
		values += fmt.Sprintf("  %s = %d;\n", symbol, symbol[0]-'A')
	}
	return fmt.Sprintf("syntax = \"proto2\";\npackage shop;\n// %d\nmessage Order {\n%s}\nmessage Item {\n%s}\nenum State {\n%s}\n",
		m.doc, message(m.outer), message(m.inner), values)
}

// edited returns the model after a colleague's compatible edit.
func (m eventModel) edited(random *rand.Rand) eventModel {
	m = m.clone()
	m.doc++
	added := fieldModel{fmt.Sprint("extra", m.doc), []string{"int", "State"}[random.IntN(2)], 100 + m.doc, false}
	switch random.IntN(5) {
	case 0:
		m.file = fmt.Sprintf("events/folder%d/%s", m.doc, path.Base(m.file))
	case 1:
		m.inner = slices.Insert(m.inner, random.IntN(2), added)
	case 2:
		m.outer = slices.Insert(m.outer, random.IntN(2), added)
	case 3:
		added.kind = "Item"
		m.outer = slices.Insert(m.outer, 0, added)
	}
	return m
}

// broken returns the model with one of seven breaks. Variant 1 is another break of the same rule.
func (m eventModel) broken(kind, variant int) eventModel {
	m = m.clone()
	named := func(names ...string) func(fieldModel) bool {
		return func(f fieldModel) bool { return f.name == names[variant] }
	}
	newKind := []string{"string", "bool"}[variant]
	switch kind {
	case 0:
		m.outer[slices.IndexFunc(m.outer, named("total", "total"))].kind = newKind
	case 1:
		m.inner[slices.IndexFunc(m.inner, named("count", "price"))].kind = "string"
	case 2:
		m.outer = append(m.outer, fieldModel{"shop", newKind, 50, true})
	case 3:
		m.inner = slices.DeleteFunc(m.inner, named("count", "price"))
	case 4:
		m.symbols = append(m.symbols, []string{"X", "Y"}[variant])
	case 5:
		m.symbols = slices.Delete(m.symbols, 1+variant, 2+variant)
	case 6:
		m.outer = append(m.outer, fieldModel{"gift", []string{"Item", "State"}[variant], 51, true})
	}
	return m
}

func (r *repo) commitModel(m eventModel, more ...string) *repo {
	r.git("rm", "-rqf", "--ignore-unmatch", "events")
	return r.commit(append(more, m.file, m.text())...)
}

// exceptionsFor returns a file with an approved exception for each error.
func exceptionsFor(found []evctl.Finding) string {
	text := "exceptions:\n"
	for i, f := range found {
		if f.Severity == evctl.Error {
			text += fmt.Sprintf("  - id: EX-2026-1%02d\n    rules: [%s]\n    match: {fingerprint: %q, breaks: [1], digest: %q, identity: %q}\n", i, f.Rule, f.ID(), f.Digest, f.Identity)
			text += "    reason: agreed\n    owner: '@orders'\n    filed_at: 2026-10-01\n" + approved
		}
	}
	return text
}

func TestASettledBreakStaysSettled(t *testing.T) {
	var names []string
	for seed := range *identitySeeds {
		names = append(names, fmt.Sprint(seed))
	}
	for _, name := range sample.Of(names) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			playSettledBreak(t, slices.Index(names, name))
		})
	}
}

func playSettledBreak(t *testing.T, seed int) {
	random := rand.New(rand.NewPCG(uint64(seed), 56))
	ending, kind, byException := []string{".json", ".avsc", ".proto"}[seed%3], seed/3%7, random.IntN(3) == 0
	base := firstModel(ending)
	config := "version: 1\nschemas: [{path: 'events/{subject...}" + ending + "'}]\n"
	hasTwin := !byException && seed%2 == 0
	if hasTwin {
		config = "version: 1\nschemas: [{path: '**/{subject}" + ending + "'}]\n"
	}
	if byException {
		config += "org: {approvers: ['@platform']}\n"
	}
	r := newRepo(t).commitModel(base, "evctl.yaml", config)
	known, hasCode := firstCode(), seed%4 == 0 // lint is slow
	if hasCode {
		r.writeCode(known).commit().must(all, writeBaseline)
		r.commit()
	}
	refactor := func() {
		if hasCode {
			known = known.refactored(random.IntN(4))
			r.writeCode(known).commit()
		}
	}
	expect := func(want int, when string, options ...func(*Options)) {
		t.Helper()
		out := r.must(options...)
		isUnused := want == ExitClean && slices.Contains(names(out), "exception/unused")
		if code(out, nil) != want || isUnused {
			t.Fatalf("%s: exit %d with %v; main has\n%s", when, code(out, nil), names(out), base.text())
		}
	}
	propose := func(m eventModel, more ...string) { // on today's main, as a rebase leaves it
		r.git("checkout", "-qB", "change", "main")
		r.commitModel(m, more...)
	}
	merge := func() {
		refactor()
		expect(ExitClean, "the pull request")
		r.git("checkout", "-q", "main")
		r.git("merge", "-q", "--no-commit", []string{"--no-ff", "--squash"}[random.IntN(2)], "change")
		r.commit()
		expect(ExitClean, "main", all)
	}

	propose(base.broken(kind, 0))
	expect(ExitFindings, "before it is settled")
	var entry, onMain []string
	if byException {
		onMain = []string{exceptionsFile, exceptionsFor(r.must(func(o *Options) { o.Identify = true }).Findings)}
	} else {
		file := r.accept().File
		entry = []string{file, r.read(file)}
	}
	r.commit().git("checkout", "-q", "main")
	base.inner = append(base.inner, fieldModel{"note", "string", 60, false})
	for range 3 {
		base = base.edited(random)
		r.commitModel(base, onMain...)
		refactor()
	}
	if hasTwin {
		r.commit("billing/order"+ending, unrelatedSchema(ending))
	}
	propose(base.broken(kind, 1), entry...)
	expect(ExitFindings, "another break")

	unbroken := base
	base = base.broken(kind, 0)
	propose(base, entry...)
	merge()
	for range 2 {
		edit := random.Uint64()
		base = base.edited(rand.New(rand.NewPCG(edit, 0)))
		unbroken = unbroken.edited(rand.New(rand.NewPCG(edit, 0)))
		propose(base)
		merge()
	}
	if hasTwin { // the rename leaves the subject's name to the twin
		base.file = "events/placed" + ending
		unbroken.file = base.file
		propose(base)
		r.accept()
		r.commit()
		merge()
		r.commit()
		expect(ExitClean, "main, a commit after the rename", all)
	}
	r.commitModel(unbroken)
	propose(base)
	expect(ExitFindings, "a repeat after a revert")
}

// unrelatedSchema returns a schema that is compatible with no eventModel.
func unrelatedSchema(ending string) string {
	return map[string]string{
		".json":  `{"type": "object", "required": ["invoice"], "properties": {"invoice": {"type": "string"}}}`,
		".avsc":  avroRecord("Invoice", "string", ""),
		".proto": `syntax = "proto3"; package billing; message Invoice { string id = 1; }`,
	}[ending]
}

// Git merges one side's move of a file with the other side's edit, so the gate must too.
func TestABranchThatIsBehindAMove(t *testing.T) {
	t.Parallel()
	first := firstModel(".proto")
	moved, broken := first.clone(), first.broken(0, 0)
	moved.file = "events/shop/order.proto"
	moved.inner = append(moved.inner, fieldModel{"note", "string", 60, false})
	for name, models := range map[string]struct{ main, change eventModel }{"main moves": {moved, broken}, "the change moves": {broken, moved}} {
		t.Run(name, func(t *testing.T) {
			r := newRepo(t).commitModel(first, "evctl.yaml", "version: 1\nschemas: [{path: 'events/**/{subject}.proto'}]\n")
			propose := func(branch string, m eventModel) {
				r.git("checkout", "-qB", branch, "main")
				r.commitModel(m)
				if m.file == broken.file {
					r.accept()
					r.commit()
				}
			}
			propose("change", models.change)
			propose("colleague", models.main)
			r.git("branch", "-f", "main")
			r.git("checkout", "-q", "change")
			found := r.must().Findings
			if len(found) != 1 || found[0].Accepted == nil || found[0].Subject != "order" {
				t.Errorf("want only the accepted break of order, got %v", found)
			}
		})
	}
}

func TestABranchDoesNotAnswerForARenameOnTheBase(t *testing.T) {
	t.Parallel()
	first := firstModel(".proto")
	r := newRepo(t).commitModel(first, "evctl.yaml", "version: 1\nschemas: [{path: 'events/{subject}.proto'}]\n")
	r.branch("change").edit(first.file, "// 0", "// new").commit()
	r.git("checkout", "-q", "main")
	r.git("mv", first.file, "events/placed.proto")
	r.commit().git("checkout", "-q", "change")
	if found := names(r.must()); len(found) > 0 {
		t.Errorf("a new comment gives %v", found)
	}
	r.edit(first.file, "int32 total", "string total").git("add", "-u")
	if f := find(t, r.must(staged), "compat/field-type-changed"); f.Subject != "placed" {
		t.Errorf("the hook finds the break in %s", f.Subject)
	}
}

func TestAMergeConflictIsNamed(t *testing.T) {
	t.Parallel()
	first := firstModel(".proto")
	r := newRepo(t).commitModel(first, "evctl.yaml", "version: 1\nschemas: [{path: 'events/{subject}.proto'}]\n")
	r.branch("change").edit(first.file, "message Item {", "message Item { optional bool ours = 8;").commit()
	r.git("checkout", "-q", "main")
	r.edit(first.file, "message Item {", "message Item { optional bool theirs = 9;").commit()
	r.git("checkout", "-q", "change")
	if notes := strings.Join(r.must().Notes, "\n"); !strings.Contains(notes, first.file+" conflicts with main") {
		t.Errorf("the notes are %q", notes)
	}
}

func TestAPublishedSubjectKeepsItsName(t *testing.T) {
	const config = "version: 1\nschemas: [{path: '**/{subject}.avsc'}]\n"
	first, second := []string{"b/paid.avsc", avroRecord("A", "int", "")}, []string{"a/paid.avsc", paid}
	for want, r := range map[string]*repo{
		"paid":   newRepo(t).commit(first...).commit("evctl.yaml", config).commit(second...),
		"b/paid": newRepo(t).commit(first...).commit(second...).commit("evctl.yaml", config),
	} {
		out := r.branch("change").commit(first[0], avroRecord("A", "string", "")).must()
		if got := find(t, out, "compat/field-type-changed").Subject; got != want {
			t.Errorf("the subject is %s, want %s", got, want)
		}
	}
}

// Users' files hold identities, so the list must never change.
func TestStoredIdentities(t *testing.T) {
	t.Parallel()
	got := ""
	for _, ending := range []string{".json", ".avsc", ".proto"} {
		m := firstModel(ending)
		r := newRepo(t).commitModel(m, "evctl.yaml", "version: 1\nschemas: [{path: 'events/{subject}"+ending+"'}]\n")
		m = m.broken(0, 0).broken(1, 0).broken(2, 0).broken(3, 1).broken(4, 0).broken(5, 0).broken(6, 0)
		m.inner = append(m.inner, fieldModel{"note", "string", 60, false})
		for _, f := range r.branch("change").commitModel(m).accept().Findings {
			got += fmt.Sprintln(ending, f.Rule, f.Identity)
		}
	}
	if want, err := os.ReadFile("testdata/identities.txt"); got != string(want) {
		t.Errorf("%v, got\n%s", err, got)
	}
}

func TestAnEntryStaysInUseThroughARename(t *testing.T) {
	r := withMergedBreak(t)
	entry := r.accept().File
	r.commit().branch("rename").git("mv", "a.avsc", "c.avsc")
	r.accept()
	if out := r.commit().must(); code(out, nil) != ExitClean || slices.Contains(names(out), "exception/unused") {
		t.Errorf("the rename gives %v", names(out))
	}
	r.git("branch", "-f", "main")
	if out := r.commit(entry, "").must(); code(out, nil) != ExitFindings {
		t.Errorf("deleting the entry gives %v", names(out))
	}
}
