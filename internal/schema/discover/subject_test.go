package discover

import (
	"strings"
	"testing"
)

// Locks, baselines and registries hold these names.
func TestLegalNamesDoNotChange(t *testing.T) {
	for name, want := range map[string]string{
		"order.paid":             "order.paid",
		"a/_b/C-d":               "a/_b/C-d",
		strings.Repeat("a", 200): strings.Repeat("a", 200),
		"order+paid":             "order_paid_fb3e5fb7",
		"my events/paid":         "my_events_ed3edcf0/paid",
		"_paid":                  "paid_0a7a8ec6",
		"注文":                     "266125dd",
	} {
		if got := LegalName(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestEveryNameBecomesALegalOneOfItsOwn(t *testing.T) {
	long := strings.Repeat("a", 250)
	names := []string{long, long + "b", long + "/x", long + "/y", "x/" + long, long + "/" + long, strings.Repeat("+/", 120) + "a"}
	for _, c := range []string{"+", " ", "@", ":", "#", "{", "}", "*", "[", `\`, "é", "\xff", "\n", ".", "-", "_"} {
		names = append(names, c, c+"a", "a"+c, "a"+c+"b", c+"/a", "a/"+c)
	}
	seen := map[string]string{}
	for _, name := range names {
		got := LegalName(name)
		if !IsLegal(got) || len(got) > MaxName || seen[got] != "" {
			t.Errorf("%q becomes %q, which is illegal or also the name of %q", name, got, seen[got])
		}
		seen[got] = name
	}
}
