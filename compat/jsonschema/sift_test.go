package jsonschema

import (
	"fmt"
	"slices"
	"testing"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// sifted asks a new engine, as another run would, and counts the texts that it read.
func sifted(t *testing.T, dir, tool string, history []*evctl.Schema, sem evctl.Semantics) (left []*evctl.Schema, read int) {
	e := New()
	e.Keep(maxKept)
	e.Remember(diskcache.Open(dir, 1<<20), tool)
	left = e.Sift(t.Context(), history, schemaOf(`{"properties":{"p3":{"type":"integer"}}}`), both, sem)
	return left, len(e.idle[0].schemas) - 1
}

func TestFormsAreKeptOnDisk(t *testing.T) {
	var history []*evctl.Schema
	for n := range packed + 3 {
		history = append(history, schemaOf(fmt.Sprintf(`{"properties":{"p%d":{"type":"string"}}}`, n)))
	}
	earlier, edited := history[:packed+2], slices.Clone(history)
	edited[0] = schemaOf(`{"properties":{"p3":{"type":"null"}}}`)
	dir := t.TempDir()
	for _, run := range []struct {
		name, tool string
		history    []*evctl.Schema
		policy     evctl.Policy
		left       []*evctl.Schema
		read       int
	}{
		{"the first", "one", earlier, evctl.Lenient, history[3:4], len(earlier)},
		{"again", "one", earlier, evctl.Lenient, history[3:4], 0},
		{"one more version", "one", history, evctl.Lenient, history[3:4], 3},
		{"another text", "one", edited, evctl.Lenient, []*evctl.Schema{edited[0], edited[3]}, packed},
		{"another policy", "one", history, evctl.Strict, history, len(history)},
		{"another build", "two", history, evctl.Lenient, history[3:4], len(history)},
	} {
		left, read := sifted(t, dir, run.tool, run.history, evctl.Semantics{Policy: run.policy})
		if !slices.Equal(left, run.left) || read != run.read {
			t.Errorf("%s: %d versions are left and %d were read, want %d and %d", run.name, len(left), read, len(run.left), run.read)
		}
	}
}

func TestSiftLeavesWhatIsNotProved(t *testing.T) {
	for _, text := range []string{`{`, `{"type":7}`, `false`, `{"type":"array","minItems":1e8}`} {
		dir := t.TempDir()
		for range 2 {
			e, versions := New(), []*evctl.Schema{schemaOf(text)}
			e.Remember(diskcache.Open(dir, 1<<20), "")
			if left := e.Sift(t.Context(), versions, schemaOf(`{}`), []evctl.Direction{evctl.Backward}, evctl.Semantics{}); len(left) != 1 {
				t.Errorf("%s passes", text)
			}
		}
	}
}

func FuzzDecodeForms(f *testing.F) {
	for _, trap := range slices.Concat(strictTraps, opaqueTraps) {
		cache := New().borrow(nil, nil)
		if form, err := cache.form(f.Context(), cache.entry(schemaOf(trap.writer)), evctl.Semantics{}); err == nil {
			data := cache.table.Encode([]logic.Lit{form.reader.Says, form.reader.Words})
			if _, ok := cache.table.Decode(data[:len(data)-1]); ok {
				f.Errorf("%s is read without its last byte", trap.writer)
			}
			f.Add(data)
		}
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		table := logic.NewTable()
		if lits, ok := table.Decode(data); ok {
			if again, ok := logic.NewTable().Decode(table.Encode(lits)); !ok || len(again) != len(lits) {
				t.Error("what was read cannot be written")
			}
		}
	})
}
