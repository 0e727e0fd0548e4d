package ci

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/rules"
)

// Rules returns the rules of all families, by id.
func Rules() []evctl.Rule { return rules.All() }

// FindRule returns the rule with an id or alias; aliases in any case.
func FindRule(name string) (evctl.Rule, bool) {
	for _, rule := range Rules() {
		if rule.ID == name || slices.ContainsFunc(rule.Aliases, func(alias string) bool { return strings.EqualFold(alias, name) }) {
			return rule, true
		}
	}
	return evctl.Rule{}, false
}

func resolveRule(name string) (string, bool) {
	rule, ok := FindRule(name)
	return rule.ID, ok
}
