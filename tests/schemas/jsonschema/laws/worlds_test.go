package laws_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
	sides "github.com/evctl/evctl/compat/jsonschema/lenient"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
	validators "github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A world is so few keywords that they meet often, and so few events that all
// can be tried. In a keyword ? stands for one of the leaves, % for a count and _
// for a schema of the same value.
type world struct {
	name             string
	keywords, leaves []string
	events           []string
}

var combining = []string{`"not":_`, `"allOf":[_,_]`, `"anyOf":[_,_]`, `"oneOf":[_,_]`, `"if":_,"then":_,"else":_`}

var (
	ofObjects = []string{
		`"type":"object"`, `"properties":{"a":?}`, `"properties":{"a":?,"z":?}`, `"properties":{"b":?,"z":?}`, `"properties":{"z":?}`,
		`"minProperties":%`, `"maxProperties":%`, `"required":["a"]`, `"required":["b","z"]`, `"additionalProperties":?`, `"unevaluatedProperties":?`,
		`"patternProperties":{"^[ab]$":?}`, `"patternProperties":{"z":?,"[bz]":?}`, `"propertyNames":{"enum":["","a","z"]}`, `"propertyNames":{"pattern":"^[ab]$"}`,
		`"dependentRequired":{"z":["a"]}`, `"dependentSchemas":{"a":_}`, `"enum":[{},{"a":0},{"a":{"a":0},"z":0}]`,
	}
	ofNames  = []string{`"propertyNames":?`, `"minProperties":%`, `"maxProperties":%`, `"additionalProperties":{"const":0}`, `"patternProperties":{"a":{"const":1}}`}
	ofArrays = []string{
		`"type":"array"`, `"type":["array","null"]`, `"items":?`, `"prefixItems":[?]`, `"prefixItems":[?,?]`, `"contains":?`, `"uniqueItems":true`,
		`"contains":?,"minContains":%`, `"contains":?,"maxContains":%`, `"minItems":%`, `"maxItems":%`, `"unevaluatedItems":?`, `"enum":[[],[0,0],[{},{"a":0}]]`,
	}
	spellings = []string{`{"pattern":"a"}`, `{"pattern":"b"}`, `{"maxLength":1}`, `{"minLength":1}`, `{"enum":["a","ab"]}`, `{"not":{"const":"a"}}`}
	scalars   = []string{`true`, `false`, `{"const":0}`, `{"enum":[0,1]}`, `{"enum":[1,null]}`, `{"type":"integer"}`, `{"not":{"const":0}}`}
	records   = []string{
		`true`, `false`, `{"properties":{"a":{"const":0}}}`, `{"type":"object","properties":{"b":{"const":0}}}`, `{"required":["a"]}`,
		`{"properties":{}}`, `{"maxProperties":0}`, `{"const":{}}`, `{"type":"integer"}`,
	}
)

func worlds() []world {
	return []world{
		{"objects", ofObjects, scalars, objectsOf([]string{"", "a", "b", "z"}, `0`, `1`)},
		{"objects of objects", ofObjects, records, objectsOf([]string{"a", "z"}, `0`, `{}`, `{"a":0}`, `{"a":{}}`, `{"b":0}`, `{"a":0,"b":0}`)},
		{"names", ofNames, spellings, objectsOf([]string{"", "a", "b", "ab"}, `0`, `1`)},
		{"arrays", ofArrays, scalars, arraysOf(4, `0`, `1`, `null`)},
		{"arrays of objects", ofArrays, records, arraysOf(3, `0`, `{}`, `{"a":0}`, `{"b":0}`)},
	}
}

// objectsOf lists null and all objects of the names and values.
func objectsOf(names []string, values ...string) []string {
	all := []string{""}
	for _, name := range names {
		all = append(all, extended(all, strconv.Quote(name)+":", values)...)
	}
	return enclosed("{", all, "}")
}

// arraysOf lists null and all arrays of the values up to a length.
func arraysOf(length int, values ...string) []string {
	all := []string{""}
	for range length {
		all = append(extended(all, "", values), "")
	}
	return enclosed("[", all, "]")
}

func extended(lists []string, name string, values []string) (longer []string) {
	for _, list := range lists {
		for _, v := range values {
			longer = append(longer, list+","+name+v)
		}
	}
	return longer
}

func enclosed(open string, lists []string, close string) []string {
	events := []string{"null"}
	for _, list := range lists {
		events = append(events, open+strings.TrimPrefix(list, ",")+close)
	}
	return events
}

func (w world) schema(t *rapid.T, depth int) string {
	if depth == 0 {
		return "true"
	}
	keywords := w.keywords
	if depth > 1 {
		keywords = slices.Concat(combining, keywords)
	}
	name := func(keyword string) string { return strings.Split(keyword, `"`)[1] }
	var text strings.Builder
	for _, c := range strings.Join(rapid.SliceOfNDistinct(evenly(keywords), 1, 2*depth, name).Draw(t, "keywords"), ",") {
		switch c {
		case '?':
			text.WriteString(evenly(w.leaves).Draw(t, "leaf"))
		case '%':
			text.WriteString(strconv.Itoa(small(t, 0, 3)))
		case '_':
			text.WriteString(w.schema(t, depth-1))
		default:
			text.WriteRune(c)
		}
	}
	return "{" + text.String() + "}"
}

// evenly is rapid.SampledFrom without its liking for the first few.
func evenly(list []string) *rapid.Generator[string] {
	return rapid.Map(rapid.Uint32(), func(n uint32) string { return list[n%uint32(len(list))] })
}

// An inhabitant is a schema, and for each event of its world whether the
// validators let a producer write it and a consumer read it.
type inhabitant struct {
	*evctl.Schema
	writes, reads []bool
}

func (w world) inhabit(t *rapid.T, s *evctl.Schema, sem evctl.Semantics) inhabitant {
	validator, err := validators.Compile(s, sem)
	if err != nil {
		t.Fatal(err)
	}
	projection, err := validators.NewProjection(s, sem)
	if err != nil {
		t.Fatal(err)
	}
	in := inhabitant{Schema: s}
	for _, event := range w.events {
		whole := parsed(t, event)
		seen := whole
		if sem == lenient {
			seen = projection.Project(seen)
		}
		allowed, err := validator.Allows(seen)
		if err != nil {
			t.Fatal(err)
		}
		in.writes, in.reads = append(in.writes, allowed && seen == whole), append(in.reads, allowed)
	}
	return in
}

func latest(text string) *evctl.Schema {
	return &evctl.Schema{Format: evctl.JSON, File: "s.json", Text: []byte(`{"$schema":"https://json-schema.org/draft/2020-12/schema",` + text[1:])}
}

// hold fails if some event contradicts that one inhabitant reads another.
func (w world) hold(t *rapid.T, all []inhabitant, sem evctl.Semantics, note string) {
	for _, writer := range all {
		for _, reader := range all {
			j, err := engine.Compare(t.Context(), writer.Schema, reader.Schema, []evctl.Direction{evctl.Backward}, sem)
			if err != nil {
				t.Fatal(err)
			}
			if note == "" && slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return strings.HasPrefix(f.Key, "unproven") }) {
				fatalPair(t, "a witness was refuted", writer.Schema, reader.Schema, sem.Policy)
			}
			for i, event := range w.events {
				if j.Verdict == evctl.Compatible && writer.writes[i] && !reader.reads[i] {
					fatalPair(t, "compatible, but for "+event+note, writer.Schema, reader.Schema, sem.Policy)
				}
			}
		}
	}
}

func inEachWorld(t *testing.T, policies []evctl.Semantics, law func(*rapid.T, world, evctl.Semantics)) {
	for _, w := range worlds() {
		for _, sem := range policies {
			t.Run(w.name+"/"+string(sem.Policy), func(t *testing.T) { rapid.Check(t, func(t *rapid.T) { law(t, w, sem) }) })
		}
	}
}

// TestSmallWorlds holds the verdict compatible, which comes without a witness,
// to every event of a world.
func TestSmallWorlds(t *testing.T) {
	inEachWorld(t, []evctl.Semantics{strict, lenient}, func(t *rapid.T, w world, sem evctl.Semantics) {
		var all []inhabitant
		for range 4 {
			all = append(all, w.inhabit(t, latest(w.schema(t, 2)), sem))
		}
		w.hold(t, all, sem, "")
	})
}

// TestMissingSchemas keeps a schema from the engine that others refer to: what
// is compatible without it is so whatever it says.
func TestMissingSchemas(t *testing.T) {
	inEachWorld(t, []evctl.Semantics{strict}, func(t *rapid.T, w world, sem evctl.Semantics) {
		const ref = `"$ref":"missing.json"`
		missing := latest(w.schema(t, 1))
		missing.File = "missing.json"
		w.keywords, w.leaves = append(slices.Clip(w.keywords), ref, ref, ref), append(slices.Clip(w.leaves), "{"+ref+"}")
		var all []inhabitant
		for range 4 {
			text := w.schema(t, 2)
			whole := latest(text)
			whole.Refs = map[string]*evctl.Schema{missing.File: missing}
			in := w.inhabit(t, whole, sem)
			in.Schema = latest(text)
			all = append(all, in)
		}
		w.hold(t, all, sem, " if missing.json is "+string(missing.Text))
	})
}

// TestHalvesInSmallWorlds holds close and view, as the engine has them, to the
// validators of producer and consumer; also in drafts that lack some of the keywords.
func TestHalvesInSmallWorlds(t *testing.T) {
	inEachWorld(t, []evctl.Semantics{lenient}, func(t *rapid.T, w world, sem evctl.Semantics) {
		draft := evenly([]string{"draft/2020-12", "draft/2020-12", "draft/2019-09", "draft-07", "draft-06"}).Draw(t, "draft")
		s := latest(w.schema(t, 2))
		s.Text = []byte(strings.Replace(string(s.Text), "draft/2020-12", draft, 1))
		w.holdHalves(t, w.inhabit(t, s, sem))
	})
}

func (w world) holdHalves(t *rapid.T, in inhabitant) {
	table := logic.NewTable()
	own, anybody := side(t, table, in.Schema), sides.Side{}
	reading := sides.New(t.Context(), table, anybody, own)
	closed, view := sides.New(t.Context(), table, own, anybody).Close(), reading.View(own.Says, reading.Root())
	for i, event := range w.events {
		v, err := value.Of(parsed(t, event))
		if err != nil {
			t.Fatal(err)
		}
		if table.Eval(closed, v) == logic.TruthOf(!in.writes[i]) || table.Eval(view, v) == logic.TruthOf(!in.reads[i]) {
			t.Fatalf("%s: validators write %v and read %v, the engine does not: %s", event, in.writes[i], in.reads[i], in.Text)
		}
	}
}

func parsed(t *rapid.T, event string) *jsondoc.Node {
	doc, err := jsondoc.Parse("event", []byte(event))
	if err != nil {
		t.Fatal(err)
	}
	return doc.Root
}
