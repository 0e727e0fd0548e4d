// Package rules lists the rules of all families.
package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/compat/rules/parse"
	"github.com/evctl/evctl/compat/rules/schema"
	exceptionrules "github.com/evctl/evctl/contracts/exceptions/rules"
	rfcrules "github.com/evctl/evctl/contracts/rules"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	enveloperules "github.com/evctl/evctl/envelope/rules"
	lintrules "github.com/evctl/evctl/lint/rules"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// All returns the rules of all families, sorted by id.
func All() []evctl.Rule {
	all := slices.Concat(compatrules.All(), parse.All(), schema.All(), enveloperules.All(), lintrules.All(), registryrules.All(), exceptionrules.All(), rfcrules.All(), contractrules.All())
	slices.SortFunc(all, func(a, b evctl.Rule) int { return strings.Compare(a.ID, b.ID) })
	return all
}

// Find returns the rule with an id, or with an alias in any letter case.
func Find(name string) (evctl.Rule, bool) {
	isAlias := func(alias string) bool { return strings.EqualFold(alias, name) }
	for _, rule := range All() {
		if rule.ID == name || slices.ContainsFunc(rule.Aliases, isAlias) {
			return rule, true
		}
	}
	return evctl.Rule{}, false
}
