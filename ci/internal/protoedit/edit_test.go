package protoedit

import (
	"slices"
	"testing"

	"github.com/evctl/evctl"
)

func TestStatesOfEdit(t *testing.T) {
	schema := func(version int, body string) *evctl.Schema {
		text := `syntax = "proto3"; package shop; ` + body
		return &evctl.Schema{SchemaRef: evctl.SchemaRef{Version: version}, Format: evctl.Protobuf, Text: []byte(text)}
	}
	const order, kind = "message Order { Place to = 1; } ", " enum Kind { A = 0; }"
	states := []*evctl.Schema{
		schema(1, "message Order { Address to = 1; } message Address { int64 zip = 2; }"),
		schema(2, order+"message Place { string city = 1; }"+kind),
		schema(3, order+"message Place {}"+kind),
	}
	for name, test := range map[string]struct {
		body string
		want []int // nil if the edit has no bounds
	}{
		"new field":                   {body: "message Order { Place to = 1; string note = 9; } message Place {}" + kind, want: []int{3}},
		"field below a retyped field": {body: order + "message Place { string note = 9; }" + kind, want: []int{1, 2, 3}},
		"new value":                   {body: order + "message Place {} enum Kind { A = 0; B = 1; }", want: []int{2, 3}},
		"number of a renamed type":    {body: order + "message Place { string note = 2; }" + kind, want: []int{1, 2, 3}},
		"name of a renamed type":      {body: order + "message Place { int64 zip = 9; }" + kind, want: []int{1, 2, 3}},
		"other message type":          {body: "message Order { Order to = 1; } message Place {}" + kind},
		"removed type":                {body: order + "message Place {}"},
	} {
		var got []int
		if edit := new(Reader).Read(states, schema(4, test.body)); edit != nil {
			for _, state := range edit.States() {
				got = append(got, state.Version)
			}
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s: got versions %v, want %v", name, got, test.want)
		}
	}
}
