package dashboard

import (
	"cmp"
	"maps"
	"slices"
)

// A debtRow sums up the known debt of one owner, or about one rule.
type debtRow struct {
	Name   string
	Total  int
	Oldest int // days
}

// sumDebt sums up debt by a name, the largest first.
func sumDebt(debt []Debt, day Day, nameOf func(Debt) string) []debtRow {
	sums := map[string]debtRow{}
	for _, e := range debt {
		name := nameOf(e)
		age, _ := e.Since.To(day)
		sums[name] = debtRow{Name: name, Total: sums[name].Total + 1, Oldest: max(sums[name].Oldest, age)}
	}
	return slices.SortedFunc(maps.Values(sums), func(a, b debtRow) int {
		return cmp.Or(cmp.Compare(b.Total, a.Total), cmp.Compare(a.Name, b.Name))
	})
}
