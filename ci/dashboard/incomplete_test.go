package dashboard

import (
	"strings"
	"testing"
)

func TestAnUncheckedRepositoryMarksTheReports(t *testing.T) {
	broken := []Repository{{Name: "pay", Unjudged: "the clone failed"}}
	d := Join("evctl", "2026-11-30", Dashboard{Repositories: broken})
	d.AddTrend(Dashboard{Day: "2026-11-28"}, Dashboard{Day: "2026-11-29", Repositories: broken})
	for format, marks := range map[string][]string{
		"html":            {`14 days</b> <small class="bad">Incomplete: 1 repository`, "Exceptions may be missing", `30</time><small class="bad">incomplete`},
		"markdown":        {"**Incomplete: 1 repository", "| 2026-11-28 |", "| 2026-11-29, incomplete |", "| 2026-11-30, incomplete |"},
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
		if strings.Contains(out.String(), "No exceptions are filed") {
			t.Errorf("%s says that no exceptions are filed", format)
		}
	}
}
