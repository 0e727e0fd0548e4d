package avroidl_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/schema/avro/hamba"
	"github.com/evctl/evctl/internal/schema/avroidl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

func convert(t *testing.T, source string) *jsondoc.Document {
	t.Helper()
	text, err := avroidl.ToProtocol([]byte(source))
	if err != nil {
		t.Fatalf("%s: %v", source, err)
	}
	doc, err := jsondoc.Parse("", text)
	if err != nil {
		t.Fatalf("%v in\n%s", err, text)
	}
	return doc
}

func TestFields(t *testing.T) {
	for source, want := range map[string]string{
		`int a = 0x10, b = 017;`:                 `[{"default":16,"name":"a","type":"int"},{"default":15,"name":"b","type":"int"}]`,
		`string? a; string? b = "\101\u00e9";`:   `[{"name":"a","type":["null","string"]},{"default":"Aé","name":"b","type":["string","null"]}]`,
		"`record` `error`; long date = -1L;":     `[{"name":"error","type":"record"},{"default":-1,"name":"date","type":"long"}]`,
		`array<map<n.T?>> a = [{"k": null}];`:    `[{"default":[{"k":null}],"name":"a","type":{"items":{"type":"map","values":["null","n.T"]},"type":"array"}}]`,
		`union { null, date } a;`:                `[{"name":"a","type":["null",{"logicalType":"date","type":"int"}]}]`,
		`decimal(9) a;`:                          `[{"name":"a","type":{"logicalType":"decimal","precision":9,"scale":0,"type":"bytes"}}]`,
		`@logicalType("time-micros") long? a;`:   `[{"name":"a","type":["null",{"logicalType":"time-micros","type":"long"}]}]`,
		`float @order("IGNORE") a = .5f;`:        `[{"default":0.5,"name":"a","order":"ignore","type":"float"}]`,
		`double @aliases(["b"]) a = -Infinity;`:  `[{"aliases":["b"],"default":"-Infinity","name":"a","type":"double"}]`,
		"/**\n * One.\n * Two.\n */ int a; /**/": `[{"doc":"One.\nTwo.","name":"a","type":"int"}]`,
	} {
		fields, _ := convert(t, "record R {"+source+"}").Root.At("/types/0/fields")
		if got := string(fields.Canonical()); got != want {
			t.Errorf("%s\n got %s\nwant %s", source, got, want)
		}
	}
}

const orders = `/** Orders. */
@namespace("shop")
protocol Orders {
  import idl "money.avdl";

  @aliases(["State"])
  enum Status {
    OPEN, // the first
    PAID
  } = OPEN;
  fixed Hash(16);

  record Paid {
    /** In cents. */
    long total =
      0;
    Status status;
  }
  error Failed {}
  Paid pay(long total, string note = "") throws Failed;
  void ping() oneway;
}
`

func TestElementsKeepTheirLines(t *testing.T) {
	for _, source := range []string{orders, strings.ReplaceAll(orders, "\n", "\r\n")} {
		doc := convert(t, source)
		for pointer, want := range map[string]int{
			"/namespace": 2, "/protocol": 3, "/types/0": 7, "/types/0/symbols/1": 9, "/types/0/default": 10, "/types/1/size": 11,
			"/types/2": 13, "/types/2/fields/0": 15, "/types/2/fields/0/default": 16, "/types/2/fields/1/type": 17, "/types/3": 19,
		} {
			if _, ok := doc.Root.At(pointer); !ok || doc.PositionOf(pointer).Line != want {
				t.Errorf("%s is at %s, want line %d", pointer, doc.PositionOf(pointer), want)
			}
		}
	}
}

func TestErrors(t *testing.T) {
	for source, want := range map[string]string{
		"record R {\n  int a\n}":                `3:1: want ";", found "}"`,
		"protocol P { record R {":               `1:24: want "}", found the end of the file`,
		"protocol P {} x":                       `1:15: want the end of the file, found "x"`,
		"record R { E e = A; }":                 "1:18: want a JSON value",
		`record R { string s = "a; }`:           "1:23: the string is not closed",
		`record R { string s = "\d"; }`:         "1:23: invalid escape",
		"enum E { A B }":                        `1:12: want "," or "}"`,
		"fixed F(x);":                           "1:9: want a number",
		"/* open":                               "1:1: the comment is not closed",
		`import "a.avdl";`:                      "1:8: want idl, protocol or schema",
		`@name("S") record R {}`:                `1:7: the declaration itself sets "name"`,
		`{"type": "record"}`:                    "1:1: want protocol, import, record",
		"schema " + strings.Repeat("map<", 200): "nested deeper than the limit of 100",
		"record R { " + strings.Repeat("T", 1<<16) + strings.Repeat(" a,", 300) + " b; }": "expands to more than the limit",
	} {
		if _, err := avroidl.ToProtocol([]byte(source)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.50s\n got %v\nwant %s", source, err, want)
		}
	}
}

// FuzzToProtocol checks that the result is always JSON, which the Avro parser
// reads or refuses without a panic.
func FuzzToProtocol(f *testing.F) {
	f.Add(orders)
	f.Add("namespace n; schema array<R?>; record R { @a({\"b\": [1e3, 0x1F]}) decimal(4, 2)? `c` = \"\\u0000\", d; R? r; }")
	f.Fuzz(func(t *testing.T, source string) {
		text, err := avroidl.ToProtocol([]byte(source))
		if err != nil {
			if _, ok := errors.AsType[*avroidl.Error](err); !ok {
				t.Fatalf("error of type %T", err)
			}
			return
		}
		s, err := avro.Parse(&evctl.Schema{Format: evctl.Avro, Text: text})
		if _, ok := errors.AsType[*jsondoc.Error](err); ok {
			t.Fatalf("%v in\n%s", err, text)
		}
		if err == nil && len(s.Faults) == 0 && hamba.Check(s) != nil {
			t.Fatalf("hamba refuses %s: %v", text, hamba.Check(s))
		}
	})
}
