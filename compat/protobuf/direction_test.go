package protobuf

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// The looser message reads all that the stricter one writes. The reverse holds
// only where both are equal on the wire.
func TestRelaxations(t *testing.T) {
	for _, test := range []struct {
		syntax, strict, loose string
		equal                 bool
	}{
		{"proto2", "required string a = 1;", "optional string a = 1;", false},
		{"proto2", "required int32 a = 1 [default = 1];", "optional int32 a = 1 [default = 2];", false},
		{"proto2", "required int32 a = 1;", `reserved 1; reserved "a";`, false},
		{"proto2", "required string a = 1;", "oneof o { string a = 1; }", false},
		{"proto2", "message N { required bool b = 1; } repeated N n = 1;", "message N { optional bool b = 1; } repeated N n = 1;", false},
		{"proto2", "enum E { Z = 0; } oneof o { E a = 1; E b = 2; }", "enum E { Z = 0; } optional E a = 1; optional E b = 2;", false},
		{"proto3", "oneof o { string a = 1; string b = 2; }", "string a = 1; string b = 2;", false},
		{"proto3", "oneof o { string a = 1; string b = 2; }", "oneof o { string a = 1; } optional string b = 2;", false},
		{"proto3", "oneof o { string a = 1; string b = 2; }", "oneof p { string a = 1; } oneof q { string b = 2; }", false},
		{"proto3", "oneof o { string a = 1; }", "string a = 1;", true},
		{"proto3", "oneof o { string a = 1; } bool b = 2;", "optional string a = 1; bool b = 2;", true},
	} {
		version := func(body string) *evctl.Schema {
			return &evctl.Schema{File: "m.proto", Text: fmt.Appendf(nil, "syntax = %q; message M { %s }", test.syntax, body)}
		}
		for _, level := range []evctl.Level{evctl.Wire, evctl.WireJSON} {
			for dir, want := range map[evctl.Direction]bool{evctl.Backward: true, evctl.Forward: test.equal} {
				j, err := New().Compare(t.Context(), version(test.strict), version(test.loose), []evctl.Direction{dir}, evctl.Semantics{Level: level})
				if err != nil || j.Verdict == evctl.Invalid || (j.Verdict == evctl.Compatible) != want {
					t.Errorf("%s to %s, %s at %s: got %v, %v", test.strict, test.loose, dir, level, j, err)
				}
			}
		}
	}
}

// The writer of a direction can write the witness of that direction.
func TestWriterCanWriteItsWitness(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	engine, events := New(), map[string]int{}
	for range 600 {
		choices := make([]int, 64)
		for i := range choices {
			choices[i] = random.IntN(1 << 20)
		}
		old := generate(choices)
		for range 1 + random.IntN(4) {
			choices[random.IntN(len(choices))] = random.IntN(1 << 20)
		}
		new := generate(choices)
		j, err := engine.Compare(t.Context(), old, new, []evctl.Direction{evctl.Backward, evctl.Forward}, evctl.Semantics{Level: evctl.SourceLevel})
		if err != nil || j.Verdict == evctl.Invalid {
			t.Fatalf("%v, %v\n%s\n%s", j, err, old.Text, new.Text)
		}
		for _, finding := range j.Findings {
			for _, f := range finding.ByDirection() {
				w := f.Witness
				if w == nil || w.Hex == "" && w.Value == nil && w.Read == "" {
					continue
				}
				events[f.Rule]++
				writer, err := engine.compiler.Compile(t.Context(), map[evctl.Direction]*evctl.Schema{evctl.Backward: old, evctl.Forward: new}[f.Direction])
				if err == nil {
					err = canWrite(writer, w)
				}
				if err != nil {
					t.Fatalf("%s %s: %v\n%+v\n%s\n%s", f.Direction, f.Message, err, w, old.Text, new.Text)
				}
			}
		}
	}
	if len(events) < 14 {
		t.Errorf("only these rules showed an event: %v", events)
	}
}

// canWrite checks that a witness is a complete event of the writer, without
// unknown fields, and that the writer encodes it to the same bytes.
func canWrite(writer *protobuf.File, w *evctl.Witness) error {
	descriptor, _ := writer.Subject()
	if _, name, alone := strings.Cut(w.Written, "# message "); alone {
		descriptor, _ = writer.Message(protoreflect.FullName(strings.Fields(name)[0]))
	}
	m := dynamicpb.NewMessage(descriptor)
	if w.Value != nil {
		return protojson.Unmarshal(w.Value, m)
	}
	data, err := hex.DecodeString(w.Hex)
	if err == nil {
		err = proto.UnmarshalOptions{DiscardUnknown: true}.Unmarshal(data, m)
	}
	if err != nil {
		return err
	}
	closeEnums(m) // moves what a closed enum cannot hold to the unknown fields
	for queue := []protoreflect.Message{m}; len(queue) > 0; queue = append(queue[1:], children(queue[0])...) {
		queue[0].SetUnknown(nil)
	}
	if again, err := (proto.MarshalOptions{Deterministic: true}).Marshal(m); err != nil || !bytes.Equal(again, data) {
		return fmt.Errorf("the writer encodes it as %x (%v)", again, err)
	}
	return nil
}

// generate builds a valid schema from a list of choices. Each choice has a fixed
// meaning, so similar lists give similar schemas.
func generate(choices []int) *evctl.Schema {
	pick := func(among ...string) string {
		choice := among[choices[0]%len(among)]
		choices = choices[1:]
		return choice
	}
	syntax := pick("proto2", "proto3")
	text := fmt.Sprintf("syntax = %q; package %s;\n", syntax, pick("p", "p", "p", "q"))
	for _, message := range [][]string{{"M", "N"}, {"N", "O"}, {"O", "bool"}} {
		members := map[string]string{} // by oneof
		for n := 1; n <= 3; n++ {
			label := pick("optional", "optional", "", "required", "required", "repeated", "map", "oneof x", "oneof x", "oneof y", "reserved", "absent")
			typ := pick("int32", "int64", "uint32", "sint32", "bool", "double", "string", "string", "bytes", "E", "E", message[1], message[1], message[1])
			name, number := fmt.Sprint(pick("a", "a", "a", "b_"), n), fmt.Sprint(pick("", "", "", "1"), n)
			option := pick("", "", fmt.Sprintf(`[json_name = "j%d"]`, n), "[default = 5]")
			if option == "[default = 5]" && (syntax == "proto3" || !strings.Contains(typ, "int") || label == "repeated" || label == "map") {
				option = ""
			}
			field := fmt.Sprintf("%s %s = %s %s; ", typ, name, number, option)
			switch {
			case label == "absent":
			case label == "reserved":
				members[""] += fmt.Sprintf("reserved %s; reserved %q; ", number, name)
			case label == "map":
				members[""] += fmt.Sprintf("map<string, %s> %s = %s; ", typ, name, number)
			case strings.HasPrefix(label, "oneof"):
				members[label] += field
			case syntax == "proto3" && label == "required", syntax == "proto2" && label == "":
				members[""] += "optional " + field
			default:
				members[""] += label + " " + field
			}
		}
		text += "message " + message[0] + " { " + members[""]
		for _, oneof := range slices.DeleteFunc([]string{"oneof x", "oneof y"}, func(o string) bool { return members[o] == "" }) {
			text += oneof + " { " + members[oneof] + "} "
		}
		text += "}\n"
	}
	text += "enum E { ZERO = 0; " + pick("", "ONE = 1;", "UNO = 1;", "ONE = 2;", "reserved 1;") + pick("", " MORE = 7;") + " }\n"
	return &evctl.Schema{File: "m.proto", Text: []byte(text)}
}
