package compat

import (
	"fmt"
	"reflect"
	"testing"

	"github.com/evctl/evctl"
)

// A value that many versions lack is reported as against the newest of them alone.
func TestAddedValueIsWordedForTheNewestVersionThatLacksIt(t *testing.T) {
	var versions []*evctl.Schema
	for i, body := range []string{
		`message M { optional E old = 1; } enum E { A = 0; }`,
		`message M { optional E old = 1; optional E other = 2; }` + "\n" + `enum E { A = 0; B = 1; }`,
		`message M { optional E old = 1; optional E other = 2; } enum E { A = 0; B = 1; C = 2; }`,
	} {
		text := fmt.Appendf(nil, `syntax = "proto3"; %s`, body)
		versions = append(versions, &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "s", Version: i + 1}, Format: evctl.Protobuf, File: "s.proto", Text: text})
	}
	decide := func(old ...*evctl.Schema) []evctl.Finding {
		j, err := New().Decide(t.Context(), evctl.Change{Old: old, New: versions[2], Mode: evctl.FullAll})
		if err != nil {
			t.Fatal(err)
		}
		return j.Findings
	}
	want := []evctl.Finding{decide(versions[0])[0], decide(versions[1])[0]}
	want[1].Breaks = []int{1, 2}
	if got := decide(versions[:2]...); !reflect.DeepEqual(got, want) {
		t.Errorf("got  %+v\nwant %+v", got, want)
	}
}
