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

func TestCSVTellsKindsApart(t *testing.T) {
	var out bytes.Buffer
	d := Dashboard{
		Exceptions: []Exception{{ID: "EX-1", Decision: "approved"}},
		Accepted: []AcceptedBreak{
			{ID: "AB-1", State: "accepted", Author: "=orders", Findings: 2},
			{ID: "AB-2", State: "pending", Owner: "billing", Findings: 3},
		},
	}
	if err := exceptionsCSV(&out, &d); err != nil {
		t.Fatal(err)
	}
	records, err := csv.NewReader(&out).ReadAll()
	if err != nil {
		t.Fatal(err)
	}
	for column, want := range map[string][]string{
		"kind":     {"exception", "accepted-break", "accepted-break"},
		"decision": {"approved", "accepted", "pending"},
		"owner":    {"", "'=orders", "billing"},
		"findings": {"0", "2", "0"},
	} {
		var got []string
		for _, record := range records[1:] {
			got = append(got, record[slices.Index(records[0], column)])
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", column, got, want)
		}
	}
}
