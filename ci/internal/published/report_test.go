package published

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/rfc/evidence"
)

var today = time.Date(2026, 5, 1, 0, 0, 0, 0, time.UTC)

func reportOf(day int, outcome evidence.Outcome) Report {
	at := today.AddDate(0, 0, day)
	result := evidence.Result{Clause: "REC-004", Item: "order", Outcome: outcome, Detail: `P-01: its header Location is "/cards/4111"`}
	test := &evidence.File{Version: evidence.Version, Kind: evidence.Probe, Time: at, Source: "sha256:0", Results: []evidence.Result{result}}
	return Report{Version: Version, Time: at, Tests: map[string]*evidence.File{"shop probe": test}}
}

func TestOnlyANewerPassReplacesAFailure(t *testing.T) {
	for name, c := range map[string]struct {
		next Report
		want evidence.Outcome
	}{
		"newer pass":   {reportOf(1, evidence.Pass), evidence.Pass},
		"older pass":   {reportOf(-1, evidence.Pass), evidence.Fail},
		"inconclusive": {reportOf(1, evidence.Inconclusive), evidence.Fail},
	} {
		test := reportOf(0, evidence.Fail).Update(c.next).Tests["shop probe"]
		if got := test.Results[test.Worst("REC-004", "order")].Outcome; got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRedactDropsWhatAReasonQuotes(t *testing.T) {
	test := reportOf(0, evidence.Fail).Tests["shop probe"]
	Redact(test)
	if got := test.Results[0].Detail; strings.Contains(got, "4111") || !strings.HasPrefix(got, "P-01: ") {
		t.Errorf("got %q", got)
	}
}

func FuzzParse(f *testing.F) {
	for _, day := range []int{0, 1} {
		text, _ := json.Marshal(reportOf(day, evidence.Fail))
		if _, err := Parse(text, today); (err != nil) != (day > 0) {
			f.Errorf("day %d: %v", day, err)
		}
		f.Add(text)
	}
	f.Add([]byte(`{"version": 1, "tests": {"a": null}, "jvm": {"findings": [null]}}`))
	f.Fuzz(func(_ *testing.T, text []byte) {
		if r, err := Parse(text, today); err == nil {
			r.Update(r)
		}
	})
}
