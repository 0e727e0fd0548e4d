package laws_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	validators "github.com/evctl/evctl/internal/schema/jsonschema"
)

// tagged is a world in which the tags t and u meet in every kind of branch, beside and inside d.
func tagged() world {
	lists := []string{
		`{"const":0}`, `{"const":"a"}`, `{"const":true}`, `{"enum":[0.0,true]}`, `{"type":"string","enum":["a",0]}`, `{"not":{"const":0}}`,
		`{"type":"boolean"}`, `{"oneOf":[{"const":0},{"const":"a"}]}`, `{"const":"a","minLength":1}`, `{"type":"integer"}`, `false`, `true`,
	}
	var keywords []string
	for _, rest := range []string{``, ``, `,"n":{"const":0}`, `,"u":?`, `,"d":{}`, `,"d":{"properties":{"n":{"const":0}}}`, `,"d":{"properties":{"t":?}}`,
		`,"d":{"properties":{"t":?,"n":{}},"additionalProperties":false}`} {
		keywords = append(keywords, `"properties":{"t":?`+rest+`}`)
	}
	keywords = append(keywords, `"properties":{"u":?}`, `"properties":{"d":_}`, `"required":["t"]`, `"required":["t"]`, `"required":["n"]`, `"type":"object"`,
		`"additionalProperties":false`, `"unevaluatedProperties":false`, `"dependentSchemas":{"t":_}`, `"maxProperties":2`, `"patternProperties":{"[nu]":?}`,
		`"items":{"properties":{"n":{}}}`, `"allOf":[_,_]`, `"if":_,"then":_`)
	events := []string{"", `,"t":0`, `,"t":"a"`, `,"t":true`, `,"t":2`}
	events = append(events, extended(events, `"u":`, []string{`0`})...)
	events = append(events, extended(events, `"n":`, []string{`0`})...)
	events = append(events, extended(events, `"d":`, []string{`{"n":1}`, `{"t":0,"n":0}`, `{"t":"a","z":0}`})...)
	return world{"tags", keywords, lists, append(enclosed("{", events, "}"), `[{"z":0}]`, `{"t":{"z":0}}`, `{"n":0,"\u0074":"\u0061"}`, `{"n":0,"t":0e0}`)}
}

// holdPrograms holds the compiled validators and the check of witnesses to the inhabitant.
func (w world) holdPrograms(t *rapid.T, in inhabitant) {
	for half, want := range map[program.Half][]bool{program.Writer: in.writes, program.Reader: in.reads} {
		p, err := program.Compile(in.Schema, lenient, half)
		if err != nil {
			t.Fatal(err)
		}
		for i, event := range w.events {
			if err := p.Validate([]byte(event)); (err == nil) != want[i] {
				t.Fatalf("half %d of %s\n%s: got %v, want valid %v", half, in.Text, event, err, want[i])
			}
		}
	}
	anybody := latest(`{"title":""}`)
	for range 4 {
		i := small(t, 0, len(w.events)-1)
		if _, err := validators.Verify(anybody, in.Schema, lenient, []byte(w.events[i])); (err != nil) != in.reads[i] {
			t.Fatalf("%s\n%s as a witness: %v, but the reader accepts it: %v", in.Text, w.events[i], err, in.reads[i])
		}
	}
}

// TestTagsInSmallWorlds holds the engine and all validators to one definition of tags.
func TestTagsInSmallWorlds(t *testing.T) {
	w := tagged()
	rapid.Check(t, func(t *rapid.T) {
		branch := func() string { return w.schema(t, small(t, 1, 2)) }
		var all []inhabitant
		for range 2 {
			union := evenly([]string{`"oneOf":[_,_,_]`, `"anyOf":[_,_,_]`, `"if":_,"then":_,"else":_`, `"allOf":[{"if":_,"then":_},{"if":_,"then":_}]`}).Draw(t, "union")
			for strings.Contains(union, "_") {
				union = strings.Replace(union, "_", branch(), 1)
			}
			beside := evenly([]string{``, `,"required":["t"]`, `,"type":"object","properties":{"d":{}}`, `,"unevaluatedProperties":false`}).Draw(t, "beside")
			in := w.inhabit(t, latest(`{`+union+beside+`}`), lenient)
			w.holdHalves(t, in)
			w.holdPrograms(t, in)
			all = append(all, in)
		}
		w.hold(t, all, lenient, "")
	})
}

// An envelope picks the schema of its member d by its member t.
type envelope struct {
	form     string
	values   []string // of the tag, for each branch
	byRef    bool
	inBranch bool // the branches require the tag, not the envelope
}

func drawEnvelope(t *rapid.T) envelope {
	return envelope{
		form: evenly([]string{"oneOf", "anyOf", "if", "else"}).Draw(t, "form"),
		values: strings.Split(evenly([]string{
			`"const":"a" "const":"b" "const":"c"`, `"const":1 "const":2.5 "const":"1"`, `"const":true "const":false "const":null`,
			`"type":"string","enum":["a","x"] "enum":["b","y"] "enum":["c"]`,
		}).Draw(t, "values"), " "),
		byRef: rapid.Bool().Draw(t, "by reference"), inBranch: rapid.Bool().Draw(t, "required in the branch"),
	}
}

// schema returns the envelope around some payloads, where it stands at the pointer. Its last branch has none.
func (e envelope) schema(pointer string, payloads ...func(pointer string) string) string {
	required := [2]string{`"required":["t"],`, ``}
	if e.inBranch {
		required[0], required[1] = required[1], required[0]
	}
	var defs, branches []string
	for i, value := range e.values {
		data, tag := ``, `"t":{`+value+`}`
		if i < len(payloads) {
			defs = append(defs, fmt.Sprintf(`"p%d":%s`, i, payloads[i](fmt.Sprintf("%s/$defs/p%d", pointer, i))))
			data = fmt.Sprintf(`"d":{"$ref":"#%s/$defs/p%d"}`, pointer, i)
		}
		branch := `{` + required[1] + `"properties":{` + strings.TrimSuffix(tag+","+data, ",") + `}}`
		if e.form == "if" || e.form == "else" {
			branch = `{"if":{` + required[1] + `"properties":{` + tag + `}},"then":{"properties":{` + data + `}}}`
		}
		if e.form == "else" && i > 0 {
			branch, branches = strings.TrimSuffix(branch, "}")+`,"else":`+branches[0]+`}`, nil
		}
		if e.byRef {
			defs, branch = append(defs, fmt.Sprintf(`"b%d":%s`, i, branch)), fmt.Sprintf(`{"$ref":"#%s/$defs/b%d"}`, pointer, i)
		}
		branches = append(branches, branch)
	}
	keyword := strings.NewReplacer("if", "allOf", "else", "allOf").Replace(e.form)
	return fmt.Sprintf(`{"type":"object",%s"properties":{"t":{},"d":{"type":"object"}},%q:[%s],"$defs":{%s}}`,
		required[0], keyword, strings.Join(branches, ","), strings.Join(defs, ","))
}

// TestOptionalFieldsInEnvelopes changes one payload of an envelope, which may stand in
// another: an optional field comes and goes freely, and a break is found at its keyword.
func TestOptionalFieldsInEnvelopes(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		closed := evenly([]string{``, `,"additionalProperties":false`}).Draw(t, "closed")
		payload := func(fields string) func(string) string {
			return func(string) string { return `{"type":"object","properties":{"id":{}` + fields + `}` + closed + `}` }
		}
		sibling := payload(evenly([]string{``, `,"note":{"type":"integer"}`}).Draw(t, "sibling"))
		envelopes := rapid.SliceOfN(rapid.Custom(drawEnvelope), 1, 2).Draw(t, "envelopes")
		version := func(fields string) *evctl.Schema {
			inner := payload(fields)
			for _, e := range envelopes {
				changed := inner
				inner = func(pointer string) string { return e.schema(pointer, changed, sibling) }
			}
			return latest(inner(""))
		}
		without, with, shorter := version(``), version(`,"note":{"type":"string"}`), version(`,"note":{"type":"string","maxLength":3}`)
		for _, pair := range [][2]*evctl.Schema{{without, with}, {with, without}, {shorter, with}} {
			if j := reads(t, pair[0], pair[1], lenient); j.Verdict != evctl.Compatible {
				fatalPair(t, "must read", pair[0], pair[1], j)
			}
		}
		j := reads(t, with, shorter, lenient)
		if j.Verdict != evctl.Incompatible || slices.ContainsFunc(j.Findings, func(f evctl.Finding) bool { return f.Rule != "compat/length-narrowed" }) {
			fatalPair(t, "want the shorter note alone", with, shorter, j)
		}
	})
}
