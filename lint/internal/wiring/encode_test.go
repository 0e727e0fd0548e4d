package wiring

import (
	"reflect"
	"testing"

	"github.com/evctl/evctl"
)

func FuzzDecode(f *testing.F) {
	call := Node{Op: Call, Shape: Callback, Sort: Driver, Pos: evctl.Position{File: "a.go", Line: 300, Column: 2}, Kids: []Node{{Op: Var, Name: "x"}, {Op: ReadKey, Required: true}}}
	n := Node{Op: Literal, Name: "f", Names: []string{"x", ""}, Kids: []Node{call, call, {Op: Stop}}}
	if got := Decode(n.Encode()); !reflect.DeepEqual(got, &n) {
		f.Fatalf("got %+v, want %+v", got, n)
	}
	f.Add(n.Encode())
	f.Add([]byte{})
	f.Fuzz(func(t *testing.T, data []byte) {
		if n := Decode(data); n != nil && !reflect.DeepEqual(Decode(n.Encode()), n) {
			t.Errorf("%+v does not survive encoding", n)
		}
	})
}
