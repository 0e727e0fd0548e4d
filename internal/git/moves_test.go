package git

import (
	"maps"
	"strings"
	"testing"
)

// A change is written -DELETED, +ADDED or, for git's rename, OLD>NEW.
func TestMovesOf(t *testing.T) {
	for name, test := range map[string]struct{ changes, want string }{
		"git's rename":          {"a/x.json>b/y.json", "a/x.json>b/y.json"},
		"rewritten":             {"-a/x.json +b/x.json +b/y.json", "a/x.json>b/x.json"},
		"other syntax":          {"-x.json +x.yaml +x.md", "x.json>x.yaml"},
		"namesakes by end":      {"-a/e/x.json -b/e/x.json +s/a/e/x.json +s/b/e/x.json", "a/e/x.json>s/a/e/x.json b/e/x.json>s/b/e/x.json"},
		"namesakes by start":    {"-a/e/x.json -b/e/x.json +a/s/x.json +b/s/x.json", "a/e/x.json>a/s/x.json b/e/x.json>b/s/x.json"},
		"ambiguous":             {"-a/x.json -b/x.json +c/x.json", ""},
		"crossed by git":        {"a/x.json>s/b/x.json -b/x.json +s/a/x.json", "a/x.json>s/a/x.json b/x.json>s/b/x.json"},
		"rename and newcomer":   {"a/e/x.json>a/s/x.json +b/e/x.json", "a/e/x.json>a/s/x.json"},
		"unrelated schema.json": {"-a/schema.json +b/schema.json", ""},
		"unrelated versions":    {"-a/v1/schema.json +b/v1/schema.json -a/1.avsc +b/1.avsc", ""},
		"moved schema.json":     {"-a/schema.json +s/a/schema.json", "a/schema.json>s/a/schema.json"},
	} {
		var changes []Change
		for word := range strings.FieldsSeq(test.changes) {
			change := Change{Kind: map[byte]Kind{'-': Deleted, '+': Added}[word[0]], Path: word[1:]}
			if from, to, ok := strings.Cut(word, ">"); ok {
				change = Change{Kind: Renamed, Old: from, Path: to}
			}
			changes = append(changes, change)
		}
		want := map[string]string{}
		for word := range strings.FieldsSeq(test.want) {
			from, to, _ := strings.Cut(word, ">")
			want[from] = to
		}
		if got := MovesOf(changes); !maps.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}
