package judge

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// CheckDirectives reports the directives that are malformed or unused. It must follow Conclude.
func CheckDirectives(directives []*link.Directive) (found []evctl.Finding) {
	// The two checks of Go directives run on a program that holds only these directives.
	checks := rules.Checks() // in the order of rules.All
	for i, rule := range rules.All() {
		if rule.ID == rules.BadDirective.ID || rule.ID == rules.UnusedIgnore.ID {
			checks[i](&link.Program{Directives: directives}, func(f evctl.Finding, confidence link.Confidence) {
				f.Confidence = confidence.String()
				found = append(found, f)
			})
		}
	}
	return found
}
