package changelog

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A walk lists what differs between two JSON Schemas.
type walk struct {
	old, new *version
	list     []*difference
	met      map[[2]*jsondoc.Node]*span
	work     int // statements and bytes looked at
	depth    int
	formats  bool // format is asserted
	byName   bool // the definitions are the contract
}

// A difference is a change, with the means to tell whom it breaks. Without any
// it breaks nobody.
type difference struct {
	report.Change
	trials []trial // the first that is decided counts
	sumOf  *span   // of a reference that leads elsewhere: what differs there
}

// A span is part of a walk's list.
type span struct{ from, to int }

// Limits of a walk: references may pair each sub-schema with every other.
const (
	maxWork       = 500 << 20
	statementWork = 256
	maxDepth      = 1_000
)

func (w *walk) spend(work int) bool {
	if w.work += work; w.depth > maxDepth {
		w.work = maxWork
	}
	return w.work < maxWork
}

// betweenJSON is between for JSON Schema, where each change is decided by itself.
func betweenJSON(ctx context.Context, j judge, old, new *evctl.Schema) ([]report.Change, error) {
	before, err := readVersion(old, j.sem)
	if err != nil {
		return nil, err
	}
	after, err := readVersion(new, j.sem)
	if err != nil {
		return nil, err
	}
	w := &walk{old: before, new: after, formats: j.sem.AssertFormats, met: map[[2]*jsondoc.Node]*span{}}
	_, w.byName = jsonschema.Definitions(before.root.Node)
	if w.schemas(place{}, before.root, after.root); !w.spend(0) {
		return nil, fmt.Errorf("list the changes from %s to %s: over the limit of %d keywords or %d levels of references; use evctl compat to find breaking changes",
			old.File, new.File, maxWork/statementWork, maxDepth)
	}
	changes, err := j.all(ctx, w)
	slices.SortStableFunc(changes, func(a, b report.Change) int { return strings.Compare(a.Path, b.Path) })
	return changes, err
}

// schemas lists what differs between two sub-schemas, where they meet first.
func (w *walk) schemas(at place, was, is element) *span {
	pair := [2]*jsondoc.Node{was.Node, is.Node}
	if known := w.met[pair]; known != nil {
		return known
	}
	found := &span{from: len(w.list)}
	w.met[pair] = found
	w.depth++
	if was.Kind == jsondoc.Object && is.Kind == jsondoc.Object {
		w.statements(at, statementsOf(was), statementsOf(is))
	} else {
		w.values(at, whole("schema"), statement{element: was}, statement{element: is})
	}
	w.depth--
	found.to = len(w.list)
	return found
}

func (w *walk) statements(at place, was, is statements) {
	if at, was, is = w.align(at, was, is); !w.spend(statementWork * (len(was) + len(is))) {
		return
	}
	for _, k := range keysOf(was, is) {
		switch a, b := was[k], is[k]; {
		case a.Node == nil || b.Node == nil:
			w.oneSided(at, k, was, is)
		case k.entry || !a.hasEntries() || !b.hasEntries():
			w.statement(at, k, a, b)
		}
	}
}

// oneSided lists a statement that came or went; a property with its place among
// the required ones.
func (w *walk) oneSided(at place, k key, was, is statements) {
	has, lacks := is, was
	if is[k].Node == nil {
		has, lacks = was, is
	}
	alone := func(k key) bool { return has[k].Node != nil && lacks[k].Node == nil }
	property, required := key{"properties", k.name, true}, key{"required", k.name, true}
	var along []statement
	if k.entry && alone(whole(k.keyword)) && (k == property || len(has[whole(k.keyword)].Items)+len(has[whole(k.keyword)].Members) == 1) {
		along = append(along, has[whole(k.keyword)]) // an empty list still says which names are known
	}
	switch s := has[k]; {
	case k == required && alone(property), !k.entry && s.hasEntries() && len(s.Members)+len(s.Items) > 0:
	case k.keyword == "type" && lacks.listOnly(s):
		w.note(at, fromTo(kindOf(was[k], is[k]), "type"+of(at.name), was[k].shown(), is[k].shown()), was[k], is[k])
	case k == property:
		if alone(required) {
			along = append(along, has[required])
		}
		w.add(at, propertyWords(at.below(k, s), has[required].Node != nil, was[k], is[k]), was[k], is[k], along...)
	default:
		w.add(at, keywordWords(at, k, was[k], is[k]), was[k], is[k], along...)
	}
}

// statement compares what both schemas say under a key.
func (w *walk) statement(at place, k key, was, is statement) {
	holds, _ := jsonschema.HoldsSchemas(k.keyword)
	lists := was.is(jsondoc.Array) && is.is(jsondoc.Array) && !k.entry
	switch {
	case k.keyword == "$ref":
		w.references(at, was, is)
	case lists && (k.keyword == "items" || k.keyword == "prefixItems"):
		w.tuples(at, was, is)
	case lists && holds:
		w.branches(at, was, is)
	case lists && was.keyword == is.keyword && (k.keyword == "enum" || k.keyword == "x-extensible-enum"):
		w.enums(at, was, is)
	case holds && (was.is(jsondoc.Object) && is.is(jsondoc.Object) || isDefinitions(k.keyword) && k.entry):
		w.schemas(at.below(k, is), was.element, is.element)
	default:
		w.values(at, k, was, is)
	}
}

func (w *walk) values(at place, k key, was, is statement) {
	if w.spend(was.End-was.Start+is.End-is.Start) && (was.keyword != is.keyword || was.meaning() != is.meaning()) {
		w.add(at, keywordWords(at, k, was, is), was, is)
	}
}

// references compares what they lead to, whether or not they read the same.
func (w *walk) references(at place, was, is statement) {
	from := w.old.target(was.holder)
	to := w.new.target(is.holder)
	switch {
	case from.Node == nil || to.Node == nil:
		w.values(at, whole("$ref"), was, is)
	case was.Text != is.Text:
		behind := w.schemas(w.through(at, is), from, to)
		w.note(at, keywordWords(at, whole("$ref"), was, is), was, is).sumOf = behind
	default:
		w.schemas(w.through(at.defined(is.Text), is), from, to)
	}
}

func (w *walk) tuples(at place, was, is statement) {
	before, after := was.items(), is.items()
	for i := range max(len(before), len(after)) {
		switch item := at.item(i); {
		case i >= len(before):
			w.add(at, "item "+named(item.name)+" added"+typed(after[i]), statement{}, after[i], after[i+1:]...)
		case i >= len(after):
			w.add(at, "item "+named(item.name)+" removed"+typed(before[i]), before[i], statement{}, before[i+1:]...)
		default:
			w.schemas(item, before[i].element, after[i].element)
		}
	}
}

func (w *walk) enums(at place, was, is statement) {
	w.spend(was.End - was.Start + is.End - is.Start)
	m := matching{was: was.items(), is: is.items()}
	m.by(statement.meaning, false)
	for _, p := range m.left() {
		w.add(at, valueWords(at, p.was, p.is), p.was, p.is)
	}
}

// note lists a change that breaks nobody; was or is may be absent.
func (w *walk) note(at place, words string, was, is statement) *difference {
	s := cmp.Or(is, was)
	d := &difference{Change: report.Change{
		Kind: kindOf(was, is), Path: w.path(at, s), Summary: words + at.condition(), Breaks: []evctl.Direction{},
		Origin: s.doc.File + "#" + s.doc.PointerTo(s.Node),
	}}
	if was.Node != nil {
		d.Old = was.shown().String()
	}
	if is.Node != nil {
		d.New = is.shown().String()
	}
	w.spend(len(d.Summary) + len(d.Old) + len(d.New))
	w.list = append(w.list, d)
	return d
}

// add lists a change with its trials; along is what comes or goes with it.
func (w *walk) add(at place, words string, was, is statement, along ...statement) {
	d, keyword := w.note(at, words, was, is), cmp.Or(is, was).keyword
	d.Ignored = keyword == "format" && !w.formats || keyword == "nullable"
	switch {
	case keyword != "" && !asserts(keyword) && !(isDefinitions(keyword) && is.Node == nil && w.byName):
	case was.Node == nil:
		d.trials = []trial{{of: w.new, at: is, along: along}}
	case is.Node == nil:
		d.trials = []trial{{of: w.old, at: was, along: along}}
	default:
		d.trials = []trial{{of: w.new, at: is, with: was}, {of: w.old, at: was, with: is}}
	}
}

// path points to a statement, or to the reference that leads to its document.
// The member of a set goes by the set.
func (w *walk) path(at place, s statement) string {
	if s.doc != w.old.root.doc && s.doc != w.new.root.doc {
		return at.via
	}
	if s.keyword == "required" || strings.HasSuffix(s.keyword, "enum") {
		return s.doc.PointerTo(s.holder.Get(s.keyword))
	}
	return s.doc.PointerTo(s.Node)
}

func (w *walk) through(at place, ref statement) place {
	at.via = w.path(at, ref)
	return at
}
