package avro

import (
	"errors"
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/avroidl"
)

func fromIDL(t *testing.T, source string) *evctl.Schema {
	t.Helper()
	text, err := avroidl.ToProtocol([]byte(source))
	if err != nil {
		t.Fatal(err)
	}
	return &evctl.Schema{Format: evctl.Avro, File: "a.avdl", Text: text}
}

func TestProtocolRoot(t *testing.T) {
	const types = "record A {} record B { C c; B? next; } record C {} enum E {X}"
	for _, c := range []struct{ source, message, want string }{
		{"namespace n; " + types, "", "record n.B"},
		{"namespace n; " + types, "n.C", "record n.C"},
		{"namespace n; " + types, "A", "record n.A"},
		{"namespace n; schema array<A>; " + types, "n.C", "array"},
		{"enum E {X}", "", "enum E"},
	} {
		s := fromIDL(t, c.source)
		s.Message = c.message
		if parsed, err := Parse(s); err != nil || parsed.Root.String() != c.want {
			t.Errorf("%s with message %q: got %v, %v, want %s", c.source, c.message, parsed, err, c.want)
		}
	}
}

func TestProtocolNames(t *testing.T) {
	s := fromIDL(t, `@namespace("n") protocol P {
		import idl "../money.avdl";
		@namespace("m") record A { n.B b; }
		import schema "id.avsc";
		record B { Money total; }
	}`)
	if got, want := Declared(s), []string{"m.A", "n.B"}; !slices.Equal(got, want) {
		t.Errorf("declared %v, want %v", got, want)
	}
	if got, want := Imports(s), []string{"../money.avdl", "id.avsc"}; !slices.Equal(got, want) {
		t.Errorf("imports %v, want %v", got, want)
	}
	_, err := Parse(s)
	if missing, ok := errors.AsType[*Error](err); !ok || missing.Unresolved != "n.Money" || missing.Position.Line != 5 {
		t.Errorf("got %v, want n.Money unresolved in line 5", err)
	}
}
