package dashboard

import (
	"strings"
	"testing"
)

func TestAnUncheckedRepositoryMarksTheReports(t *testing.T) {
	broken := []Repository{{Name: "pay", Unjudged: "the clone failed"}}
	d := Join("evctl", "2026-11-30", Dashboard{Repositories: broken, Services: []Service{{Name: "shop"}}})
	d.AddTrend(Dashboard{Day: "2026-11-28"}, Dashboard{Day: "2026-11-29", Repositories: broken})
	for format, marks := range map[string][]string{
		"html":            {"Incomplete: 1 repository", "exceptions may be missing", `30</time><small class="bad">incomplete`},
		"markdown":        {"**Incomplete: 1 repository", "| not checked | not checked | not checked |"},
		"json":            {`"incomplete": true`},
		"csv":             {"\npay,,incomplete,"},
		"exceptions-json": {`"uncheckedRepositories"`, `"pay"`},
	} {
		var out strings.Builder
		write, _ := Lookup(format)
		if err := write(&out, &d); err != nil {
			t.Fatal(err)
		}
		for _, mark := range marks {
			if !strings.Contains(out.String(), mark) {
				t.Errorf("%s lacks %q", format, mark)
			}
		}
	}
}
