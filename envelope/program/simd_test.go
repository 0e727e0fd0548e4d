package program

import (
	"strings"
	"testing"
)

// simdSchema has a member for each thing that a simdField does, and for some beyond that.
const simdSchema = `{"properties":{
 "text":{"type":["string","null"]}, "short":{"type":"string","minLength":2,"maxLength":4}, "":{"type":"string"},
 "uuid":{"type":"string","pattern":"^[0-9a-fA-F]{8}-[0-9a-f]{4}-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$"},
 "account":{"type":"string","pattern":"^acc_[0-9a-zA-Z_-]+$","maxLength":40}, "code":{"type":"string","pattern":"^[A-Z]{2,3}$"},
 "url":{"type":"string","pattern":"^https:"}, "odd":{"type":"string","pattern":"^[aceg]x(yz)*$"},
 "the_longest_name_of_some_lane":{"type":"string","pattern":"^a{95}b[0-9]*$"}, "a_name_that_is_beyond_any_lane":{"type":"integer"},
 "enum":{"enum":["a","ab","","a\\","twenty-three characters","twenty-three characters+",false]},
 "count":{"type":"integer","minimum":1,"maximum":500}, "any":{"type":"integer"}, "flag":{"type":"boolean"},
 "q\"":{"type":"null"}, "inner":{"$ref":"#"}}}`

// simdMembers are valid, and simdFields take them.
func simdMembers() []string {
	return []string{
		`"text":"` + strings.Repeat("word ", 50) + `"`, `"short":"ab"`, `"":""`, `"uuid":"01938C1f-5a20-7d11-8c3e-0123456789ab"`,
		`"account":"acc_` + strings.Repeat("x-", 18) + `"`, `"code": "EUR"`, `"url":"https://a"`, `"odd":"cx"`,
		`"the_longest_name_of_some_lane": "` + strings.Repeat("a", 95) + "b" + strings.Repeat("1", 31) + `"`,
		`"enum":"twenty-three characters"`, `"count":99`, `"any":-123456789012345`, `"flag":false`,
	}
}

func simdTexts() []string {
	texts := []string{"{" + strings.Join(simdMembers(), ",\n ") + "}"}
	for _, member := range append(simdMembers(), `"text":null,"flag":true,"any":0`, `"enum":false,"enun":1`, `"enum":"a\\"`, `"odd":"gxyz"`,
		`"a_name_that_is_beyond_any_lane":1,"q\"":null`, `"inner":{"enum":"a","any":10},"short":"abcd"`) {
		texts = append(texts, "{"+member+"}")
	}
	return texts
}

// sameAsWithoutLanes returns a check that a program says of a text what it would
// without SIMD: the same end or fault, and the same hash.
func sameAsWithoutLanes(t testing.TB) func(testing.TB, []byte) {
	with, without := programOf(t, simdSchema, Reader), programOf(t, simdSchema, Reader)
	for o := without.root.object; o != nil && o.fields != nil; {
		o.fields = nil
		o = o.props[o.table.find([]byte("inner"))].node.object
	}
	type said struct {
		end   int
		fault Fault
		hash  uint64
	}
	run := func(p *Program, text []byte, depth int) said {
		m := Get(text)
		defer m.Free()
		if end := m.Run(p, 0, depth); end >= 0 {
			return said{end: end, hash: m.Hash(0)}
		}
		return said{fault: m.Fault()}
	}
	return func(t testing.TB, text []byte) {
		// At depth 1 the hash is made of what the walk has noted.
		if got, want := run(with, text, 1), run(without, text, 0); got != want && got.fault.Keyword != Limit {
			t.Fatalf("%q: got %+v, want %+v", text, got, want)
		}
	}
}

func TestSIMDFieldsTakeCommonMembers(t *testing.T) {
	text := simdTexts()[0]
	m := Get([]byte(text))
	defer m.Free()
	w := Walk{Names: programOf(t, simdSchema, Writer).root.object.Names}
	if (len(w.Names.fields) > 0) != useAVX2() {
		t.Fatalf("%d lanes", len(w.Names.fields))
	}
	if useAVX2() {
		if next, nested := scanFieldsAVX2(m, &w, 1); nested != Closed || next != len(text) {
			t.Errorf("stopped at %q", text[next:])
		}
	}
}

// Behind a value of each kind scanFieldsAVX2 is at the next simdField: there is no table here in
// which it could find its way again.
func TestSIMDFieldsFollowEachOther(t *testing.T) {
	kinds := [][2]string{
		{`{"type":"string"}`, `"a"`}, {`{"type":"string"}`, ` "` + strings.Repeat("a", 300) + `"`}, {`{"pattern":"^x-[a-z]+$"}`, `"x-a"`},
		{`{"pattern":"^x[0-9]$"}`, `"x1"`}, {`{"enum":["a","b"]}`, `"b"`}, {`{"type":"integer"}`, "-1"}, {`{"type":"boolean"}`, "false"},
	}
	for _, kind := range kinds {
		w := Walk{Names: programOf(t, `{"properties":{"a":`+kind[0]+`,"b":`+kind[0]+`}}`, Writer).root.object.Names}
		w.Names.table = newTable(nil)
		text := `{"a":` + kind[1] + `, "b":` + kind[1] + `}`
		m := Get([]byte(text))
		if useAVX2() {
			if next, nested := scanFieldsAVX2(m, &w, 1); nested != Closed || w.Seen != 0b11 {
				t.Errorf("stopped at %q", text[next:])
			}
		}
		m.Free()
	}
}

// Each byte left out, replaced by every other, and with every other before it.
func TestSIMDScanChangesNoVerdict(t *testing.T) {
	check := sameAsWithoutLanes(t)
	for _, text := range simdTexts()[1:] {
		for i := range len(text) {
			check(t, []byte(text[:i]+text[i+1:]))
			for c := range 256 {
				check(t, append(append([]byte(text[:i]), byte(c)), text[i+1:]...))
				check(t, append(append([]byte(text[:i]), byte(c)), text[i:]...))
			}
		}
	}
}

func FuzzSIMDScan(f *testing.F) {
	for _, text := range simdTexts() {
		f.Add([]byte(text))
	}
	check := sameAsWithoutLanes(f)
	f.Fuzz(func(t *testing.T, text []byte) { check(t, text) })
}
