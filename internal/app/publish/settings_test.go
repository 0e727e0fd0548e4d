package publish

import "testing"

func TestEditsKeepTheRest(t *testing.T) {
	for _, c := range []struct{ got, want string }{
		{setKey("", "mode", "FULL"), "mode: FULL\n"},
		{setKey("\ufeffmode: NONE # why\r\n", "mode", "FULL"), "\ufeffmode: FULL # why\r\n"},
		{setKey("owner: a\r\ntopic: b", "mode", "FULL"), "owner: a\r\ntopic: b\r\nmode: FULL\r\n"},
		{addEntry("owner: a\n", "references", "2: [b@1]", ""), "owner: a\nreferences:\n  2: [b@1]\n"},
		{addEntry("references: {1: [b@1]}\n", "references", "2: [b@2]", ""), "references: {2: [b@2], 1: [b@1]}\n"},
		{addEntry("references:\n    1:\n      - b@1\n# c\nowner: a\n", "references", "2: [b@2]", ""), "references:\n    1:\n      - b@1\n    2: [b@2]\n# c\nowner: a\n"},
		{addEntry("retired:\n- {versions: [1]}", "retired", "{versions: [2]}", "- "), "retired:\n- {versions: [1]}\n- {versions: [2]}\n"},
	} {
		if c.got != c.want {
			t.Errorf("got %q, want %q", c.got, c.want)
		}
	}
}
