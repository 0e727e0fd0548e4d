package quarantine

import (
	"path/filepath"
	"strings"
	"testing"
)

const a, b, c = "0192a6f4-7c1e-7b3a-9d42-00000000000a", "0192a6f4-7c1e-7b3a-9d42-00000000000b", "0192a6f4-7c1e-7b3a-9d42-00000000000c"

func parse(text string) (*List, error) {
	return Parse("q.yaml", []byte(strings.NewReplacer("$a", a, "$A", strings.ToUpper(a), "$b", b, "$c", c).Replace(text)))
}

func TestFaults(t *testing.T) {
	for text, want := range map[string]string{
		"- {event_id: [unclosed":        "q.yaml:1:",
		"events: []":                    "q.yaml:1:1: the quarantine list must be a YAML list",
		"- $a":                          "q.yaml:1:3: ",
		"-":                             "the entry has no event_id",
		"- event_id: $a\n  reasons: x":  `q.yaml:2:3: unknown key "reasons"`,
		"- event_id: $a\n  reason: ' '": "q.yaml:2:3: the entry has no reason",
		"- event_id: $a":                "q.yaml:1:3: the entry has no reason",
		"- {event_id: $a0, reason: x}":  "q.yaml:1:4: event_id",
		"- {event_id: $a, reason: x, replaced_by: }":                                                 "is not a UUID",
		"- {event_id: $a, reason: x, replaced_by: $A}":                                               "is replaced by itself",
		"- {event_id: $a, reason: x, replaced_by: $c}\n- {event_id: $A, reason: x, replaced_by: $b}": "q.yaml:2:4: event " + a + " is already listed on line 1",
		"- {event_id: $a, reason: x, replaced_by: $b}\n- {event_id: $b, reason: x, replaced_by: $a}": "into a cycle",
	} {
		if _, err := parse(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %s", text, err, want)
		}
	}
	if _, err := Load(".", filepath.Join(t.TempDir(), "q.yaml"), "q.yaml"); err == nil || !strings.Contains(err.Error(), "q.yaml:1:1: cannot read") {
		t.Errorf("a missing file: %v", err)
	}
}

func TestEmptyLists(t *testing.T) {
	for _, text := range []string{"", "[]", "# none yet\n", "---\n"} {
		if l, err := parse(text); err != nil || len(l.Entries()) > 0 {
			t.Errorf("%q: %v, %v", text, l, err)
		}
	}
}

func TestRepeatedEntry(t *testing.T) {
	l, err := parse("- {event_id: $a, reason: x}\n- {event_id: $A, reason: y}\n- {event_id: $b, reason: z, replaced_by: $c}\n- {event_id: $b, reason: z, replaced_by: $c}")
	if e, _ := l.Find(b); err != nil || len(l.Entries()) != 2 || l.Entries()[0].Reason != "x" || e.Position.Line != 3 || l.Correction(b) != c {
		t.Errorf("got %+v, %v", l.Entries(), err)
	}
}

func TestRepeatWithACorrectionWins(t *testing.T) {
	without, with := "- {event_id: $a, reason: x}\n", "- {event_id: $A, reason: y, replaced_by: $b}\n"
	for _, text := range []string{without + with, with + without, without + with + without} {
		l, err := parse(text)
		if e, _ := l.Find(a); err != nil || len(l.Entries()) != 1 || e.Reason != "y" || l.Correction(a) != b {
			t.Errorf("%q: got %+v, %v", text, l.Entries(), err)
		}
	}
}

func TestChainInEitherOrder(t *testing.T) {
	first, second := "- {event_id: $A, reason: x, replaced_by: $b}\r\n", "- {event_id: $b, reason: y, replaced_by: $c}\r\n"
	for _, text := range []string{first + second, "\ufeff" + second + first} {
		l, err := parse(text)
		if err != nil {
			t.Fatal(err)
		}
		if e, ok := l.Find(strings.ToUpper(a)); !ok || e.ReplacedBy != b || l.Correction(a) != c || l.Correction(b) != c || l.Correction(c) != "" {
			t.Errorf("%q: got %+v, corrections %v", text, e, l.last)
		}
	}
}

func FuzzEntryIsReadBack(f *testing.F) {
	for _, reason := range []string{"amount: wrong # sign", "two\nlines\x1b[31m\u2028\u0085", "null", `"\`, "é\U0001F600\xff", a} {
		f.Add(reason)
	}
	f.Fuzz(func(t *testing.T, reason string) {
		_, _ = Parse("q.yaml", []byte(reason)) // must not panic
		l, err := Parse("q.yaml", []byte(Entry{EventID: a, Reason: reason, ReplacedBy: b}.YAML()))
		if e, _ := l.Find(a); strings.TrimSpace(reason) != "" && (e.Reason != strings.ToValidUTF8(reason, "\ufffd") || e.ReplacedBy != b) {
			t.Errorf("got %+v, %v", e, err)
		}
	})
}
