package contracts

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// listOf returns the list of a contract whose entries a clause judges, or "".
func listOf(clause string) string {
	switch group, _, _ := strings.Cut(clause, "-"); group {
	case "KEY", "REC", "DRV":
		return "operations"
	case "OBX", "RLY", "CDC", "ENV", "REG":
		return "publishes"
	case "CON", "DLQ":
		return "consumes"
	}
	return ""
}

// markIncomplete keeps a clause from holding, or from being not applicable, while the
// contract says that entries of its list are missing.
func markIncomplete(s *service.Service, clause string, sheet *verdict.Sheet) {
	list := listOf(clause)
	i := slices.Index(s.Spec.Incomplete, list)
	if i < 0 {
		return
	}
	sheet.Verdicts = slices.DeleteFunc(sheet.Verdicts, func(v verdict.Verdict) bool {
		return v.Item == "" && (v.Outcome == verdict.NotApplicable || v.Outcome == verdict.NotConfigured)
	})
	sheet.On("", s.MoneyMoving()).NotConfigured(s.Position("spec", "incomplete", i), "complete the list %s, then remove it from spec.incomplete", list)
}
