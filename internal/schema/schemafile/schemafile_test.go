package schemafile_test

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/schemafile"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

func encode16(text string, order binary.AppendByteOrder) string {
	var raw []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		raw = order.AppendUint16(raw, unit)
	}
	return string(raw)
}

// variants returns a text as editors and shells save it.
func variants(text string) map[string]string {
	return map[string]string{
		"plain":                text,
		"BOM":                  "\ufeff" + text,
		"CRLF":                 strings.ReplaceAll(text, "\n", "\r\n"),
		"UTF-16LE":             encode16("\ufeff"+text, binary.LittleEndian),
		"UTF-16BE":             encode16("\ufeff"+text, binary.BigEndian),
		"UTF-16LE without BOM": encode16(text, binary.LittleEndian),
	}
}

func decodeJSON(t *testing.T, file, raw string) (evctl.Format, *jsondoc.Document) {
	t.Helper()
	format, text, err := schemafile.Decode(file, []byte(raw))
	if err != nil {
		t.Fatal(err)
	}
	doc, err := jsondoc.Parse(file, text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return format, doc
}

func TestDecode(t *testing.T) {
	const fixed = `{"name":"Id","size":4,"type":"fixed"}`
	for _, c := range []struct {
		file, text string
		format     evctl.Format
		want       string
	}{
		{"a.JSON", `{"title": "é😀"}`, evctl.JSON, `{"title":"é😀"}`},
		{"1-0-2", `{"type": "object", "properties": {"size": {"name": "a", "type": "enum"}}}`, evctl.JSON, `{"properties":{"size":{"name":"a","type":"enum"}},"type":"object"}`},
		{"sum.schema", "type: object\n", evctl.JSON, `{"type":"object"}`},
		{"id", "// licence\n" + fixed, evctl.Avro, fixed},
		{"a.avsc", "/* a\n b */{\"doc\": \"http://x /* y */ \\\"//\"} // end", evctl.Avro, `{"doc":"http://x /* y */ \"//"}`},
		{"a.Yml", "200: a\nnull: ~\ntrue: no\n? k\n: v\nempty:\n", evctl.JSON, `{"200":"a","empty":null,"k":"v","null":null,"true":"no"}`},
		{"a.yaml", "a: &x {p: 1, q: 2}\nb:\n  <<: *x\n  q: 3\nc: [*x]\n", evctl.JSON, `{"a":{"p":1,"q":2},"b":{"p":1,"q":3},"c":[{"p":1,"q":2}]}`},
		{"a.yaml", "a: |\n  x\n  y\nb: >-\n  x\n  y\nc: x\n  y\nd: |-\n  12\n", evctl.JSON, `{"a":"x\ny\n","b":"x y","c":"x y","d":"12"}`},
		{"a.yaml", "%YAML 1.2\n---\na: {b: one\n    two, c: d}\n---\n", evctl.JSON, `{"a":{"b":"one two","c":"d"}}`},
		{"a.yaml", `a: "x\/y"`, evctl.JSON, `{"a":"x/y"}`},
		{"a.yaml", "a: [0x1F, .5, '1', !!str 2, 2020-01-01, 1.2.3, True]\n", evctl.JSON, `{"a":[31,0.5,"1","2","2020-01-01","1.2.3",true]}`},
	} {
		for name, raw := range variants(c.text) {
			t.Run(c.file+"/"+name, func(t *testing.T) {
				format, doc := decodeJSON(t, c.file, raw)
				if got := string(doc.Root.Canonical()); format != c.format || got != c.want {
					t.Errorf("got %s %s, want %s %s", format, got, c.format, c.want)
				}
			})
		}
	}
}

func TestPlainTextIsNotCopied(t *testing.T) {
	for _, c := range []struct {
		file, text string
		format     evctl.Format
	}{
		{"a.json", `{"broken`, evctl.JSON},
		{"a.avsc", `{"doc": "a // b"}`, evctl.Avro},
		{"a.PROTO", "message A {}", evctl.Protobuf},
		{"v1", "/* c */\nsyntax = \"proto3\";", evctl.Protobuf},
		{"v2", "edition=\"2023\";", evctl.Protobuf},
	} {
		raw := []byte(c.text)
		format, text, err := schemafile.Decode(c.file, raw)
		if err != nil || format != c.format || &text[0] != &raw[0] {
			t.Errorf("%s: got %s, %q, %v", c.file, format, text, err)
		}
	}
}

func TestYAMLKeepsPositionsAndLiterals(t *testing.T) {
	_, doc := decodeJSON(t, "a.yaml", `# Orders
description: |
  two
  lines
properties:
  total:
    type: integer
    maximum: 123456789012345678901234567890
    multipleOf: 0.10
    minimum: 1e3
anyOf:
  - title: a
  - b
`)
	for pointer, want := range map[string]string{
		"/properties/total/type":       "a.yaml:7:11 integer",
		"/properties/total/maximum":    "a.yaml:8:14 123456789012345678901234567890",
		"/properties/total/multipleOf": "a.yaml:9:17 0.10",
		"/properties/total/minimum":    "a.yaml:10:14 1e3",
		"/anyOf/0":                     "a.yaml:12:3 ",
		"/anyOf/0/title":               "a.yaml:12:12 a",
		"/anyOf/1":                     "a.yaml:13:5 b",
	} {
		n, _ := doc.Root.At(pointer)
		if got := doc.Position(n.Start, n.End).String() + " " + n.Text; got != want {
			t.Errorf("%s: got %q, want %q", pointer, got, want)
		}
	}
	if n, _ := doc.Root.At("/properties/total/minimum"); n.Kind != jsondoc.Number {
		t.Errorf("1e3 is a %s", n.Kind)
	}
}

func TestDecodeErrors(t *testing.T) {
	for _, c := range []struct{ file, text, want string }{
		{"a.avsc", "{}\n /* open", "a.avsc:2:2: the comment is not closed"},
		{"a.json", "\xff\xfe{\x00\n\x00\x00\xd8", "a.json:2:1: invalid UTF-16"},
		{"a.json", "\xff\xfe\x00\x00{\x00\x00\x00", "UTF-32"},
		{"a.yaml", "a: 1\né: b: c\n", "a.yaml:2:6: unexpected \":\""},
		{"a.yaml", "# nothing\n", "the file is empty"},
		{"a.yaml", "a: 1\n---\nb: 2\n", "a.yaml:3:1: found a second document"},
		{"a.yaml", "a: 1\na: 2\n", "a.yaml:2:1: "},
		{"a.yaml", "maximum: .inf\n", "a.yaml:1:10: JSON has no value .inf"},
		{"a.yaml", "a: &a [*a]\n", "limit"},
		{"a.yaml", "a: &a " + strings.Repeat("x", 1<<16) + "\nb: [" + strings.Repeat("*a, ", 300) + "1]\n", "expands to more than the limit"},
	} {
		format, _, err := schemafile.Decode(c.file, []byte(c.text))
		want, _ := schemafile.FormatOf(c.file)
		if _, ok := errors.AsType[*schemafile.Error](err); !ok || format != want || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%.40q: got %s, %v, want %q", c.text, format, err, c.want)
		}
	}
}

func TestDeclaresJSONSchema(t *testing.T) {
	const draft = "http://json-schema.org/draft-07/schema#"
	for _, c := range []struct {
		file, text string
		want       bool
	}{
		{"a.json", `{"$schema": "` + draft + `"}`, true},
		{"a.json", `{"a": {"b": ["}\""]}, "$schema" : "https:\/\/json-schema.org\/draft\/2020-12\/schema", oops`, true},
		{"a.json", "// note\n{ // it's \"x\n\"$schema\": \"" + draft + `"}`, true},
		{"1-0-0", `{"$schema": "http://iglucentral.com/schemas/com.snowplowanalytics.self-desc/schema/jsonschema/1-0-0#"}`, true},
		{"a.yaml", "%YAML 1.2\n---\n# c\ntitle: a\n$schema: " + draft + "\nb: [", true},
		{"a.yml", "  title: a\n  '$schema': >-\n    " + draft + "\n", true},
		{"a.yaml", "# c\n{$id: http://example.com/a, $schema: " + draft + "}", true},
		{"tsconfig.json", `{"$schema": "https://json.schemastore.org/tsconfig"}`, false},
		{"a.json", `{"a": {"$schema": "` + draft + `"}}`, false},
		{"a.json", `[{"$schema": "` + draft + `"}]`, false},
		{"a.json", `{"a": "$schema: ` + draft + `"}`, false},
		{"a.yaml", "a:\n  $schema: " + draft + "\n", false},
		{"a.yaml", "- $schema: " + draft + "\n", false},
		{"a.yaml", "# yaml-language-server: $schema=" + draft + "\na: 1\n", false},
	} {
		for name, raw := range variants(c.text) {
			if got := schemafile.DeclaresJSONSchema(c.file, []byte(raw)); got != c.want {
				t.Errorf("%s, %s: got %v", c.text, name, got)
			}
		}
	}
}

func FuzzDecode(f *testing.F) {
	f.Add("a: &x {p: [1, 2.5]}\nb:\n  <<: *x\n  c: |\n    text\n")
	f.Add(`/* c */ {"$schema": "http://json-schema.org/schema#"} // d`)
	f.Fuzz(func(t *testing.T, raw string) {
		for _, file := range []string{"a.yaml", "a.avsc", "a"} {
			schemafile.DeclaresJSONSchema(file, []byte(raw))
			_, text, err := schemafile.Decode(file, []byte(raw))
			if file == "a.yaml" && err == nil && !json.Valid(text) {
				t.Errorf("not JSON: %s", text)
			}
			if _, ok := errors.AsType[*schemafile.Error](err); err != nil && !ok {
				t.Errorf("%s: error of type %T", file, err)
			}
		}
	})
}
