package compat

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// counted is an engine that notes the versions that it compares.
type counted struct {
	engine
	versions []int
}

func (c *counted) Compare(ctx context.Context, old, new *evctl.Schema, dirs []evctl.Direction, sem evctl.Semantics) (evctl.Judgement, error) {
	c.versions = append(c.versions, old.Version)
	return c.engine.Compare(ctx, old, new, dirs, sem)
}

func TestEqualVersionsShareOneVerdict(t *testing.T) {
	for format, test := range map[evctl.Format]struct{ text, broken string }{
		evctl.JSON:     {`{"$id": "https://example.com/STAMP", "description": "STAMP", "properties": {"a": {"type": "TYPE"}}}`, "integer"},
		evctl.Avro:     {`{"type": "record", "name": "E", "doc": "STAMP", "fields": [{"name": "a", "type": "TYPE"}]}`, "int"},
		evctl.Protobuf: {`syntax = "proto3"; /* STAMP */ message E { TYPE a = 1; }`, "int32"},
	} {
		t.Run(string(format), func(t *testing.T) {
			var texts []string
			for i, kind := range []string{test.broken, "string", test.broken, test.broken, "string", "string"} {
				texts = append(texts, strings.Repeat("\n", i)+strings.NewReplacer("STAMP", fmt.Sprint(i), "TYPE", kind).Replace(test.text))
			}
			change := history(texts...)
			for _, s := range append(change.Old, change.New) {
				s.Format = format
			}
			got, err := New().Decide(t.Context(), change)
			if err != nil || got.Verdict != evctl.Incompatible || !slices.Equal(got.Findings[0].Breaks, []int{1, 3, 4}) {
				t.Fatalf("got %+v, %v; want a break of versions 1, 3 and 4", got, err)
			}

			e, separate := &counted{engine: New().engines[format]}, newMerger(change.New)
			for _, old := range change.Old {
				j, err := e.engine.Compare(t.Context(), old, change.New, change.Mode.Directions(), change.Semantics)
				if err != nil {
					t.Fatal(err)
				}
				separate.add(old, j)
			}
			if want := separate.judgement(); !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v\nseparate comparisons give %+v", got, want)
			}

			want := []int{5, 4}
			if format == evctl.Protobuf {
				want = []int{5, 4, 2, 1}
			}
			_, err = (&Decider{engines: map[evctl.Format]engine{format: e}}).Decide(t.Context(), change)
			if err != nil || !slices.Equal(e.versions, want) {
				t.Errorf("compared %v, %v; want %v", e.versions, err, want)
			}
		})
	}
}
