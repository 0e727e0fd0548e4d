package protobuf

import (
	"maps"
	"slices"
	"testing"
)

const ruled = `syntax = "proto3"; // message Comment {}
package shop.v1;
message Paid {
  option (buf.validate.message).cel = {id: "a", expression: "this.x" '}'};
  string message = 1 [deprecated = true, (buf.validate.field).string = {min_len: 2 in: ["b", "a"]}];
  map<string, int32> counts = 2 [(other) = {a: 1}, (.validate.rules).map.min_pairs = 1];
  oneof way { option (buf.validate.oneof).required = true; int32 card = 3 [(buf.validate.field).int32.gt = -1]; }
  message Line { string sku = 1 [json_name = "validate."]; }
}
service Till { rpc Pay(Paid) returns (Paid) { option deprecated = true; } }
message Sent {}`

func TestRead(t *testing.T) {
	got := Read([]byte(ruled))
	if want := []string{"shop.v1.Paid", "shop.v1.Sent"}; !slices.Equal(got.Messages, want) {
		t.Errorf("got messages %q, want %q", got.Messages, want)
	}
	want := map[string]string{
		"shop.v1.Paid":         `(buf.validate.message).cel.expression = "this.x}", (buf.validate.message).cel.id = "a"`,
		"shop.v1.Paid.message": `(buf.validate.field).string.in = "a", (buf.validate.field).string.in = "b", (buf.validate.field).string.min_len = 2`,
		"shop.v1.Paid.counts":  `(validate.rules).map.min_pairs = 1`,
		"shop.v1.Paid.way":     `(buf.validate.oneof).required = true`,
		"shop.v1.Paid.card":    `(buf.validate.field).int32.gt = -1`,
	}
	if !maps.Equal(got.Rules, want) {
		t.Errorf("got rules %q, want %q", got.Rules, want)
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte(ruled))
	f.Fuzz(func(t *testing.T, text []byte) { Read(text) })
}
