package report

import (
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestAcceptIsOfferedWhereItSettlesAFailure(t *testing.T) {
	offers := Style{Exceptions: true}
	for name, test := range map[string]struct {
		finding evctl.Finding
		style   Style
		want    int
	}{
		"a break":             {evctl.Finding{Severity: evctl.Error, Digest: "d", Consumers: []string{}}, offers, 1},
		"another command":     {evctl.Finding{Severity: evctl.Error, Digest: "d"}, Style{}, 0},
		"no digest":           {evctl.Finding{Severity: evctl.Error}, offers, 0},
		"a declared consumer": {evctl.Finding{Severity: evctl.Error, Digest: "d", Consumers: []string{"billing"}}, offers, 0},
		"known":               {evctl.Finding{Severity: evctl.Error, Digest: "d", Baseline: &evctl.BaselineState{}}, offers, 0},
		"a warning":           {evctl.Finding{Severity: evctl.Warning, Digest: "d"}, offers, 0},
		"a failing warning":   {evctl.Finding{Severity: evctl.Warning, Digest: "d"}, Style{Exceptions: true, Fails: func(evctl.Severity) bool { return true }}, 1},
	} {
		r := New("evctl", Against{}, nil, []evctl.Finding{test.finding, test.finding})
		for _, w := range []Writer{Text, Markdown} {
			if got := write(t, w, &r, test.style); strings.Count(got, acceptCommand) != test.want {
				t.Errorf("%s: want %d offers:\n%s", name, test.want, got)
			}
		}
	}
}

func TestAnExpiredExceptionLeadsToAccept(t *testing.T) {
	f := evctl.Finding{Digest: "d", Exception: &evctl.ExceptionState{ID: "EX-1", State: "expired"}, Baseline: &evctl.BaselineState{Since: "2026-11-01"}}
	if got := told(f); !strings.Contains(got, acceptCommand+" "+f.ID()) {
		t.Errorf("got %s", got)
	}
	if got := justification(f); got != "known since 2026-11-01" {
		t.Errorf("got the justification %q", got)
	}
}
