package catalog

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/evctl/evctl/internal/schema/protobuf"
)

const (
	mapField   = "map<string, string> labels = 1;\n"
	entryField = "repeated .shop.Order.LabelsEntry labels = 1;\n"
	entry      = "message LabelsEntry { option map_entry = true; string key = 1; string value = 2; }\n"
	paid       = "message Paid { int64 cents = 1; }\n"
)

func order(body string) Request {
	return Request{Content: Content{Type: "PROTOBUF", Text: "syntax = \"proto3\"; package shop;\nmessage Order {\n" + body + "}\n"}}
}

func normalized(r Request) Request {
	r.Normalize = true
	return r
}

func testMessageIndexes(t *testing.T, location string) {
	n := start(t, location, Options{Level: "NONE"})
	descriptor := func(e Entry) Request {
		return Request{Content: Content{Type: "PROTOBUF", Text: must(n.Format(n.ctx, e.Schema, "serialized"))}}
	}
	file, java := order("// Tags.\n"+mapField+paid), order(entryField+entry+paid)
	pushed := must(n.Register(n.ctx, "a", file))
	n.want(file.Text)(pushed.Text, nil)
	n.want("40403")(n.Lookup(n.ctx, "a", java, Live))
	n.want("40403")(n.Lookup(n.ctx, "a", descriptor(pushed), Live))
	n.want("40403")(n.Lookup(n.ctx, "a", order(paid+mapField), Live))
	n.want("a@1#1")(n.Lookup(n.ctx, "a", normalized(java), Live))

	// The server's setting does not change how a client counts.
	n.configure("a", "normalize", "true")
	n.want(java.Text)(must(n.Register(n.ctx, "a", java)).Text, nil)
	n.want("a@2#2")(n.Lookup(n.ctx, "a", descriptor(pushed), Live))

	for subject, test := range map[string]struct {
		sent  Request
		index string
	}{"descriptor": {descriptor(pushed), "Paid 1"}, "normalized": {normalized(java), "Paid 0"}} {
		e := must(n.Register(n.ctx, ":."+subject+":b", test.sent))
		if got := protobuf.ReadIndexes([]byte(e.Text)); got.Declared != got.Compiled || !strings.Contains(got.Declared, test.index) {
			t.Errorf("%s: want %s in\n%s", subject, test.index, e.Text)
		}
	}

	must(n.Register(n.ctx, "c", order(paid+mapField)))
	n.want("c@1#3")(n.Lookup(n.ctx, "c", order(entryField+paid+entry), Live))
	n.want("c@1#3")(n.Lookup(n.ctx, "c", normalized(order(entryField+paid+entry)), Live))
	// With use.latest.version, Java looks up its own print. To register that text would move an index.
	reprint := order(mapField + paid)
	n.want("40403")(n.Lookup(n.ctx, "c", reprint, Live))
	reprint.Java = true
	n.want("c@1#3")(n.Lookup(n.ctx, "c", reprint, Live))
	n.want("c@2#1")(n.Register(n.ctx, "c", reprint))

	// A text that declares only some entries does not show how its sender counts.
	const other = "map<string, string> other = 2;\n"
	must(n.Register(n.ctx, "d", order(entryField+entry+paid+other)))
	n.want("40403")(n.Lookup(n.ctx, "d", order(entryField+entry+other+paid), Live))

	must(n.SetMode(n.ctx, "e", Import, false))
	must(n.Register(n.ctx, "e", imported(order("map <string, string> m = 1;"+paid), 20, 1)))

	n = n.restart(location)
	n.want("e@1#20")(n.Miscounted(), nil)
	for _, s := range n.state.schemas {
		s.asSent = false
	}
	n.want("a@1#1 c@2#1 e@1#20")(n.Miscounted(), nil)
}

func testStructure(t *testing.T, location string) {
	n := start(t, location, Options{Level: "NONE"})
	const id, method, cents = "string id = 1;", "oneof method { string card = 2; }", "int64 cents = 3;"
	n.want("a@1#1")(n.Register(n.ctx, "a", order(id+method+cents)))
	n.want("a@1#1")(n.Register(n.ctx, "a", order(id+cents+method)))
	n.want("b@1#1")(n.Register(n.ctx, "b", order(id+"\n"+method+cents)))
	n.want("c@1#2")(n.Register(n.ctx, "c", order("/* Kept. */"+id+method+cents)))
	must(n.DeleteSubject(n.ctx, "a", false))
	n.want("a@2#1")(n.Register(n.ctx, "a", order(cents+id+method)))

	// Of two ids with one structure, each producer gets its own.
	must(n.SetMode(n.ctx, "d", Import, false))
	must(n.Register(n.ctx, "d", imported(order(cents+id), 10, 1)))
	must(n.Register(n.ctx, "d", imported(order(id+cents), 11, 2)))
	n.want("d@1#10")(n.Lookup(n.ctx, "d", order(cents+id), Live))
	n.want("d@1#10")(n.Lookup(n.ctx, "d", order(cents+" // Minor units.\n"+id), Live))
	n.want("d@2#11")(n.Lookup(n.ctx, "d", normalized(order(cents+id)), Live))

	// A reference to another version is a change, whatever that version holds.
	must(n.Register(n.ctx, "e1", enum()))
	must(n.Register(n.ctx, "e2", enum()))
	must(n.Register(n.ctx, "f", referring("e1", 1)))
	n.want("2")(must(n.Register(n.ctx, "f", referring("e2", 1))).Version, nil)
}

func testOnlyNewIsValidated(t *testing.T, location string) {
	n := start(t, location, Options{})
	record := func(field string) Request {
		return Request{Content: Content{Text: `{"type":"record","name":"R","fields":[` + field + `]}`}}
	}
	faulty := record(`{"name":"f","type":"string","default":null}`)
	n.want("42201")(n.Register(n.ctx, "a", faulty))
	must(n.SetMode(n.ctx, "a", Import, false))
	must(n.Register(n.ctx, "a", imported(faulty, 7, 1)))
	must(n.SetMode(n.ctx, "a", ReadWrite, false))
	n.want("a@1#7")(n.Register(n.ctx, "a", faulty))
	n.want("a@1#7")(n.Lookup(n.ctx, "a", normalized(record(`{"default":null, "type":"string", "name":"f"}`)), Live))
	n.want("true")(n.Check(n.ctx, "a", Latest, faulty))
	n.want("another.topic@1#7")(n.Register(n.ctx, "another.topic", faulty))
	n.want("42201")(n.Register(n.ctx, "a", record(`{"name":"g","type":"string","default":null}`)))

	for i, body := range []string{
		`int32 n = 1 [(confluent.field_meta) = {params: [{key: "connect.type", value: "int16"}], rules: [{name: "r"}]}];`,
		`option (team.owner) = "a"; option other = 1;`,
		`option (team.owner) = "b"; option other = 1;`,
		`} import "confluent/type/variant.proto"; message Row { confluent.type.Variant v = 1;`,
		`} import "additionalTypes/decimal.proto"; import "metadata/metadata.proto";
		message Row { additionalTypes.Decimal d = 1 [(metadata.metadata_key) = "k"];`,
	} {
		e := must(n.Register(n.ctx, "p"+strings.Repeat("p", i), order(body)))
		if e.ID != 8+i || e.Text != order(body).Text {
			t.Errorf("id %d: %s", e.ID, e.Text)
		}
		must(n.Format(n.ctx, e.Schema, "serialized"))
	}
}

// confluent-kafka-go sends the maps first, and counts in the order of its file.
func TestPrintThatHidesItsOrder(t *testing.T) {
	var log strings.Builder
	n := start(t, t.TempDir(), Options{Level: "NONE", Logger: slog.New(slog.NewTextHandler(&log, nil))})
	fromGo := func(body string) Request {
		r := order(body)
		r.Go = true
		return r
	}
	must(n.Register(n.ctx, "a", order(paid+mapField)))
	_, refused := n.Register(n.ctx, "a", fromGo(mapField+paid))
	_, missed := n.Lookup(n.ctx, "a", fromGo(mapField+paid), Live)
	for code, err := range map[int]error{CodeInvalidSchema: refused, CodeSchemaNotFound: missed} {
		if !HasCode(err, code) || !strings.Contains(err.Error(), indexAdvice) || log.Len() > 0 {
			t.Errorf("want %d with advice, got %v; log: %s", code, err, &log)
		}
	}

	// Without a file to contradict it, the print may be right for every consumer that there is.
	n.want("b@1#2")(n.Register(n.ctx, "b", fromGo(mapField+paid)))
	if !strings.Contains(log.String(), "subject=b version=1 id=2") {
		t.Errorf("the log lacks a warning: %s", &log)
	}

	// The type of a field is not taken for an event.
	const field = "Paid paid = 2;\n"
	must(n.Register(n.ctx, "c", order(paid+mapField+field)))
	n.want("c@2#4")(n.Register(n.ctx, "c", fromGo(mapField+field+paid)))
}
