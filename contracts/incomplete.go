package contracts

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// listsOf returns the lists of a contract whose entries a clause judges.
func listsOf(clause string) []string {
	switch group, _, _ := strings.Cut(clause, "-"); group {
	case "KEY", "REC":
		return []string{"operations"}
	case "DRV":
		return []string{"operations", "consumes", "calls"}
	case "RTY", "LCK":
		return []string{"operations", "consumes"}
	case "OBX", "RLY", "CDC", "ENV", "REG", "TOP":
		return []string{"publishes"}
	case "CON", "DLQ":
		return []string{"consumes"}
	}
	return nil
}

// markIncomplete keeps a clause from holding, or from being not applicable, while the
// contract says that entries of its list are missing.
func markIncomplete(s *service.Service, clause string, sheet *verdict.Sheet) {
	i := slices.IndexFunc(s.Spec.Incomplete, func(list string) bool { return slices.Contains(listsOf(clause), list) })
	if i < 0 {
		return
	}
	calls := slices.Contains(listsOf(clause), "calls") && slices.Contains(s.Spec.Incomplete, "calls") // each operation has that list
	sheet.Verdicts = slices.DeleteFunc(sheet.Verdicts, func(v verdict.Verdict) bool {
		return (v.Item == "" || calls) && v.Outcome == verdict.NotApplicable
	})
	if slices.ContainsFunc(sheet.Verdicts, func(v verdict.Verdict) bool {
		return v.Item == "" && (v.Outcome == verdict.NotConfigured || v.Outcome == verdict.Inconclusive)
	}) {
		return
	}
	sheet.On("", s.MoneyMoving()).NotConfigured(s.Position("spec", "incomplete", i), "complete the list %s, then remove it from spec.incomplete", s.Spec.Incomplete[i])
}
