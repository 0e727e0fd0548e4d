package newvalue

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

// Exceptions store these names. The digest is the start of what sha256sum prints.
func TestNames(t *testing.T) {
	for value, want := range map[string]string{
		strings.Repeat("é", 80): strings.Repeat("é", 80),
		strings.Repeat("a", 81): strings.Repeat("a", 30) + "… sha256:8c48280d57fb88f161adf34d9f597d93",
	} {
		var f evctl.Finding
		if Set(&f, value); len(f.Values) != 1 || f.Values[0] != want {
			t.Errorf("got %q, want %q", f.Values, want)
		}
	}
}

func TestListed(t *testing.T) {
	long := strings.Repeat("a", 100)
	for _, c := range []struct {
		stored, value, excerpt string
		want                   bool
	}{
		{"5", "5", "5", true},
		{"50", "5", "5", false},
		{"5", "50", "50", false},
		{"5 (exclusive)", "5", "5", false},
		{long[:80] + "…", long, long[:80] + "…", true},
		{long[:30] + "…", long, long[:80] + "…", false},
		{"string; via money@2", "string", "string", true},
		{"string (version 1 in the registry)", "string", "string", true},
		{`date" to "current"`, `"current"`, `"current"`, true}, // the old value was "up to date"
		{`"up to date"`, `"date"`, `"date"`, false},
		{`"^c; d$"`, `"^c, which d"`, `"^c, which d"`, false},
		{`"^c`, `"^c (breaks d)$"`, `"^c (breaks d)$"`, true},
		{`"one`, `"one, which is new"`, `"one, which is new"`, true},
	} {
		var f evctl.Finding
		if SetQuoted(&f, c.value, c.excerpt); Listed([]string{c.stored}, f, f.Values[0]) != c.want {
			t.Errorf("%+v", c)
		}
	}
}
