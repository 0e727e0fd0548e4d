package logic

import "testing"

// Each further statement about a name would lengthen the way to all the others.
func TestRecordHasOneFieldAName(t *testing.T) {
	table := NewTable()
	var args []Lit
	for i := range 100 {
		args = append(args, table.Every(table.Name([]string{"a", "b"}[i%2]), table.Make(Node{Kind: MaxLength, N: i}, nil)))
	}
	r := table.Record(table.And(args...))
	if len(r.Fields) != 2 || len(r.Others) != 98 {
		t.Errorf("got %d fields and %d others, want 2 and 98", len(r.Fields), len(r.Others))
	}
}
