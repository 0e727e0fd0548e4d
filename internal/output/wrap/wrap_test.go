package wrap

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

func TestLines(t *testing.T) {
	for name, test := range map[string]struct{ text, want string }{ // without want, the text stays
		"prose":        {"a finding of the rule compat/field-removed is here", "a finding of the rule\n  compat/field-removed is here"},
		"color":        {text: "\x1b[31mthe escapes of a color have no width\x1b[0m"},
		"column":       {"  a.yaml  says what to check, and how to do so", "  a.yaml  says what to check, and how to\n          do so"},
		"command":      {"if it is intended, run evctl accept --reason TEXT", "if it is intended, run\n  evctl accept --reason TEXT"},
		"wide command": {"git commit --allow-empty -m 'The very first commit'", "git commit --allow-empty -m \\\n  'The very first commit'"},
		"comment":      {"  evctl check --all  # checks all of the files", "  # checks all of the files\n  evctl check --all"},
		"setting":      {"to join the two, set types: {a.b: AB, c.d: CD}", "to join the two, set\n  types: {a.b: AB, c.d: CD}"},
		"YAML":         {text: "  - {path: 'schemas/{subject}.json', subject: a}"},
		"snippet":      {text: "      entry: a line of another tool's configuration"},
		"event":        {`{"name":"one, two","address":"three, four","n":1}`, "{\"name\":\"one, two\",\"address\":\n  \"three, four\",\"n\":1}"},
		"long word":    {text: strings.Repeat("folder/", 9)},
		"runner":       {"the text of a user can say just anything ::error::x", "the text of a user can say just\n  anything ::error::x"},
	} {
		for width, want := range map[int]string{0: test.text, 40: cmp.Or(test.want, test.text)} {
			var got strings.Builder
			w := &Writer{To: &got, Width: width}
			fmt.Fprint(w, test.text[:9])
			fmt.Fprintln(w, test.text[9:])
			if got.String() != want+"\n" {
				t.Errorf("%s at %d columns:\n%s", name, width, &got)
			}
		}
	}
}

func TestAWideTableBecomesBlocks(t *testing.T) {
	for width, want := range map[int]string{
		0:  "ID       STATE\nEX-2026  waiting\n",
		15: "ID     EX-2026\nSTATE  waiting\n",
	} {
		var got strings.Builder
		table := NewTable(&Writer{To: &got, Width: width})
		fmt.Fprint(table, "ID\tSTATE\nEX-2026\twaiting\n")
		if err := table.Flush(); err != nil || got.String() != want {
			t.Errorf("at %d columns: %v\n%s", width, err, &got)
		}
	}
}
