// Package explain looks up rules by name and findings by fingerprint.
package explain

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/text/suggest"
)

// RuleByShortName returns the only rule whose id is FAMILY/name. The error
// suggests a similar id.
func RuleByShortName(rules []evctl.Rule, name string) (evctl.Rule, error) {
	var ids []string
	var matches []evctl.Rule
	for _, rule := range rules {
		ids = append(ids, rule.ID)
		if _, short, _ := strings.Cut(rule.ID, "/"); short == name {
			matches = append(matches, rule)
		}
	}
	if len(matches) != 1 {
		return evctl.Rule{}, usage.Errorf("evctl explain lists all rules", "unknown rule %q%s", name, suggest.Hint(name, ids))
	}
	return matches[0], nil
}

// IsFingerprint reports whether text has the form of evctl.Finding.ID: 12
// lowercase hex digits.
func IsFingerprint(text string) bool {
	return len(text) == 12 && strings.Trim(text, "0123456789abcdef") == ""
}

// Find returns the finding with a fingerprint. It checks the changed files
// first, which is faster, and then the whole repository.
func Find(cfg *config.Config, fingerprint string, check func(all bool) (report.Report, error)) (evctl.Finding, error) {
	for _, all := range []bool{false, true} {
		r, err := check(all)
		if err != nil {
			return evctl.Finding{}, err
		}
		if i := slices.IndexFunc(r.Findings, func(f evctl.Finding) bool { return f.ID() == fingerprint }); i >= 0 {
			return r.Findings[i], nil
		}
	}
	hint := cmp.Or(recorded(cfg, fingerprint), "if the check had --against or --offline, pass them here too; evctl check -f json lists the findings with their ids")
	return evctl.Finding{}, usage.Errorf(hint, "no finding has the fingerprint %s", fingerprint)
}

// recorded names the accepted break that records a fingerprint, or returns "". An entry
// outlasts findings that end with their merge, such as a removal.
func recorded(cfg *config.Config, fingerprint string) string {
	set, err := accepted.Read(confined.Dir(cfg.Root), accepted.Folder(cfg))
	if err != nil {
		return ""
	}
	for _, e := range set.Entries {
		for _, r := range e.Records {
			if r.Fingerprint == fingerprint {
				return fmt.Sprintf("%s records it as an accepted break: %s in %s", e.File, r.Rule, r.Subject)
			}
		}
	}
	return ""
}

// WriteFinding writes a finding with all details, followed by the page of its
// rule if rules has it.
func WriteFinding(w io.Writer, f evctl.Finding, rules []evctl.Rule, style report.Style) error {
	full := style
	full.Details, full.Verbose, full.Quiet, full.Exceptions = true, true, true, true
	r := report.New("", report.Against{Kind: "none"}, nil, []evctl.Finding{f})
	if err := report.Text(w, &r, full); err != nil {
		return err
	}
	if i := slices.IndexFunc(rules, func(rule evctl.Rule) bool { return rule.ID == f.Rule }); i >= 0 {
		return WriteRule(w, rules[i], style)
	}
	return nil
}

// WriteRule writes what is wrong, why, and the fix. With Verbose, it writes the rule's whole page.
func WriteRule(w io.Writer, rule evctl.Rule, style report.Style) error {
	style.Brief = true
	return report.Page(w, rule, style)
}
