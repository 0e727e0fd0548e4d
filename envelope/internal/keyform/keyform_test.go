package keyform

import (
	"bytes"
	"strings"
	"testing"
)

const confluent = "\x00\x00\x00\x00\x07"

func TestSpells(t *testing.T) {
	long, uuid := strings.Repeat("x", 200), strings.Repeat("\x11", 16)
	for _, test := range []struct {
		name, key, id string
		want          bool
	}{
		{"text", "o_1", "o_1", true},
		{"text that starts like a header", "éléphant-0001", "éléphant-0001", true},
		{"JSON", `"o_1"`, "o_1", true},
		{"JSON with escapes", `"\u00e9\/1"`, "é/1", true},
		{"JSON after an id", confluent + `"o_1"`, "o_1", true},
		{"JSON number after an id", confluent + "42", "42", true},
		{"Connect", `{"schema":{"type":"string","optional":false},"payload":"o_1"}`, "o_1", true},
		{"Avro, id in a record header", "\x06o_1", "o_1", true},
		{"Avro after an id", confluent + "\x06o_1", "o_1", true},
		{"Avro, long", confluent + "\x90\x03" + long, long, true},
		{"Avro union", confluent + "\x02\x06o_1", "o_1", true},
		{"Avro after a GUID", "\x01" + uuid + "\x06o_1", "o_1", true},
		{"Avro after Glue's header", "\x03\x00" + uuid + "\x06o_1", "o_1", true},
		{"Avro single object", "\xc3\x01" + uuid[:8] + "\x06o_1", "o_1", true},
		{"Avro number", confluent + "\x54", "42", true},
		{"Protobuf", confluent + "\x00\x0a\x03o_1", "o_1", true},
		{"int", "\x00\x00\x00\x2a", "42", true},
		{"negative int", "\xff\xff\xff\xfe", "-2", true},
		{"long", "\x00\x00\x00\x01\x00\x00\x00\x00", "4294967296", true},

		{"none", "", "o_1", false},
		{"none, and no id", "", "", false},
		{"another id", "o_2", "o_1", false},
		{"another case", "O_1", "o_1", false},
		{"a prefix", "order:o_1", "o_1", false},
		{"a suffix", "o_10", "o_1", false},
		{"an open quote", `"o_1`, "o_1", false},
		{"text after the quotes", `"o_1"x`, "o_1", false},
		{"an object", `{"tenant":"t","id":"o_1"}`, "o_1", false},
		{"Connect, another id", `{"schema":null,"payload":"o_2"}`, "o_1", false},
		{"only a header", confluent, "7", false},
		{"Avro, another length", confluent + "\x08o_1", "o_1", false},
		{"Avro, two fields", confluent + "\x02t\x06o_1", "o_1", false},
		{"Avro number without a header", "T", "42", false},
		{"another int", "\x00\x00\x00\x2b", "42", false},
		{"an id with a leading zero", "\x00\x00\x00\x2a", "042", false},
	} {
		if got := Spells([]byte(test.key), []byte(test.id)); got != test.want {
			t.Errorf("%s: got %v for %q", test.name, got, test.key)
		}
	}
}

func FuzzSpells(f *testing.F) {
	f.Add([]byte(confluent+`"o\u005f1"`), []byte("o_1"))
	f.Add([]byte(`{"schema":`), []byte("1"))
	f.Add([]byte(confluent+"\x80"), []byte("0"))
	f.Fuzz(func(t *testing.T, key, id []byte) {
		before := bytes.Clone(key)
		Spells(key, id)
		if !bytes.Equal(key, before) {
			t.Errorf("the key %q has changed", before)
		}
		if len(id) > 0 && !Spells(id, id) {
			t.Errorf("%q does not spell itself", id)
		}
	})
}
