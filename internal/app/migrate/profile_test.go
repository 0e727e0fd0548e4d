package migrate

import (
	"net/http"
	"strings"
	"testing"
)

func TestImportKeepsTheOldVerdicts(t *testing.T) {
	paid := func(subject, field string) string {
		return register(subject, `syntax = "proto3"; message Paid { string id = 1; `+field+` }`, `, "schemaType": "PROTOBUF"`)
	}
	const first, strict = "int32 points = 2;", ` {"profile": "handwritten"}`
	own := open(t, t.TempDir(), `PUT /config {"compatibility": "BACKWARD"}`, paid("paid", first), paid(":.team:paid", first))
	other := http.NewServeMux()
	other.Handle("/", own)
	other.HandleFunc("/counters", http.NotFound)
	other.HandleFunc("/v1/", http.NotFound)
	for name, c := range map[string]struct {
		source       http.Handler
		before       []string
		says, passes string
	}{
		"empty":                  {other, nil, "the registry: set the profile", "paid :.team:paid ours"},
		"in use":                 {other, []string{paid("ours", first)}, "2 imported subjects: set the profile", "paid :.team:paid"},
		"explicit for all":       {other, []string{"PUT /config/" + allContexts + strict}, "", ""},
		"explicit for a subject": {other, []string{"PUT /config/paid" + strict}, "the registry: set the profile", ":.team:paid ours"},
		"from evctl":             {own, nil, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			target := open(t, t.TempDir(), c.before...)
			for _, says := range []string{c.says, ""} {
				out, err := run(t, c.source, target)
				if err != nil || !strings.Contains(out, says) || says == "" && strings.Contains(out, "set the profile") {
					t.Fatalf("%s%v, want %q", out, err, says)
				}
			}
			var passes []string
			for _, subject := range []string{"paid", ":.team:paid", "ours"} {
				must(t, target, paid(subject, first))
				if status, _ := send(target, paid(subject, "reserved 2;")); status == http.StatusOK {
					passes = append(passes, subject)
				}
			}
			if got := strings.Join(passes, " "); got != c.passes {
				t.Errorf("the change passes for %q, want %q", got, c.passes)
			}
			// The subject still follows the registry's level.
			must(t, target, `PUT /config {"compatibility": "NONE"}`, paid("paid", "string points = 2;"))
		})
	}
}
