package provenance

import (
	"slices"
	"testing"

	"github.com/evctl/evctl/lint/effects"
)

func columnsOf(text string) []Column {
	s, _ := statement(effects.Value{Kind: effects.Const, Text: text}, "insert", 1)
	return s.Columns()
}

func TestColumns(t *testing.T) {
	for text, want := range map[string][]Column{
		`INSERT INTO outbox (id, "type", payload) VALUES (gen(1, 2), 'Order,Paid', $2::jsonb)`: {{"id", -1, ""}, {"type", -1, "Order,Paid"}, {"payload", 2, ""}},
		`INSERT INTO outbox (a, b) VALUES (?, ?) -- (c)`:                                       {{"a", 1, ""}, {"b", 2, ""}},
		`INSERT INTO outbox (a) SELECT $1`:                                                     nil,
	} {
		if got := columnsOf(text); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", text, got, want)
		}
	}
}

func FuzzColumns(f *testing.F) {
	f.Add(`INSERT INTO outbox (a, b) VALUES ('İ', $`)
	f.Add(`insert (a,b,c) values`)
	f.Fuzz(func(t *testing.T, text string) {
		for _, c := range columnsOf(text) {
			if c.Argument == 0 || c.Argument < -1 {
				t.Errorf("column %q has the argument %d, which is the statement or none", c.Name, c.Argument)
			}
		}
	})
}
