package dashboard

import (
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/output/escape"
)

type exemptionRow struct {
	report.Exemption
	Repository string
}

// Exemptions lists what teams have decided without an exception.
func (p page) Exemptions() (rows []exemptionRow) {
	for _, r := range p.Repositories {
		for _, e := range r.Exemptions {
			if e.Kind != report.ByException {
				rows = append(rows, exemptionRow{e, r.Name})
			}
		}
	}
	return rows
}

func (b *markdown) exemptions(p *page) {
	rows := p.Exemptions()
	if len(rows) == 0 {
		return
	}
	b.line("\n## Exemptions\n")
	b.table([]string{"exemption", "covers", "reason", "place", "repository"}, len(rows), func(i int) []string {
		r := rows[i]
		cells := []string{r.Title, r.Covers, or(r.Reason, "–"), r.Position.String(), r.Repository}
		for i, cell := range cells {
			cells[i] = escape.Markdown(cell)
		}
		return cells
	})
}
