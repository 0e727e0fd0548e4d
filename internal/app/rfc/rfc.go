// Package rfc builds the reports of evctl rfc and evctl contracts verify.
package rfc

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/conformance"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/app/formats"
)

// Result returns the verdicts by clause and as findings. The findings include
// verdicts that evctl check leaves to another rule family, because evctl rfc
// runs no other family.
func Result(tool string, checked contracts.Result) *formats.RFCResult {
	clauses := conformance.New(tool, checked)
	findings := slices.Clone(clauses.Faults)
	for _, service := range checked.Services {
		for _, verdict := range service.Verdicts {
			verdict.Views = ""
			if f, ok := verdict.Finding(); ok {
				findings = append(findings, f)
			}
		}
	}
	families := []report.Family{family("rfc", "services", len(checked.Services)), family("contract", "contracts", checked.Seen)}
	return &formats.RFCResult{Clauses: clauses, Findings: report.New(tool, report.Against{Kind: "none"}, families, findings)}
}

// ContractsReport returns the report for the findings in n verified contracts.
func ContractsReport(tool string, n int, findings []evctl.Finding) report.Report {
	return report.New(tool, report.Against{Kind: "none"}, []report.Family{family("contract", "contracts", n)}, findings)
}

func family(name, unit string, n int) report.Family {
	return report.Family{Name: name, State: report.LookedAt, Counts: map[string]int{unit: n}}
}
