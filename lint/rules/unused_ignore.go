package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/link"
)

// UnusedIgnore is a directive that ignores nothing.
var UnusedIgnore = evctl.Rule{
	ID:       "lint/unused-ignore",
	Severity: evctl.Warning,
	Doc: `An ignore directive matches no finding.

` + "`//evctl:ignore RULE`" + ` gives the reason for a finding, or names the exception that waives it. It goes on the
finding's line, on the line above, or in the function's doc comment. If it stays after the code is fixed, it tells
readers of a waiver that the code no longer needs.

Delete the directive.`,
}

// checkUnusedIgnore must run after all other checks: a directive is marked as used when it matches one of their findings.
func checkUnusedIgnore(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, d := range p.Directives {
		rule, exception := d.Ignores()
		fault, _ := directiveFault(d)
		isValidIgnore := rule != "" && fault == "" // BadDirective reports the invalid ones
		if !isValidIgnore || d.Used {
			continue
		}
		if awaitsProof(p, rule, d.Pos.File) {
			continue
		}
		f := UnusedIgnore.At(d.Pos, "//evctl:ignore %s matches no finding", rule)
		f.Path, f.Key = rule, exception
		f.Remedy = "delete the directive"
		if rule == HandlerIgnoresIdempotencyKey.ID { // release 0.6 needed the directive behind a wrapped router
			f = codefacts.Extended(f)
		}
		report(f, link.High)
	}
}
