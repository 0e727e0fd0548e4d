package dashboard

import (
	"bytes"
	"encoding/csv"
	"slices"
	"testing"
)

func TestNoCellIsAFormula(t *testing.T) {
	for text, want := range map[string]string{
		"=1+1": "'=1+1", "+1": "'+1", "-1": "'-1", "@shop": "'@shop", "＝1": "'＝1", " \t\r=1": "'=1",
		"a;=1": "a;'=1", `a;"=1`: `a;'"=1`, "a\n=1": "a =1", `a-b, "c"`: `a-b, "c"`,
	} {
		var out bytes.Buffer
		if err := exceptionsCSV(&out, &Dashboard{Exceptions: []Exception{{Covers: text}}}); err != nil {
			t.Fatal(err)
		}
		records, err := csv.NewReader(&out).ReadAll()
		if err != nil {
			t.Fatal(err)
		}
		if got := records[1][slices.Index(records[0], "covers")]; got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}
