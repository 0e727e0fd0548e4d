package ci

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	allrules "github.com/evctl/evctl/internal/app/rules"
)

// Rules returns the rules of all families, by id.
func Rules() []evctl.Rule { return allrules.All() }

// FindRule returns the rule with an id or alias; aliases in any case.
func FindRule(name string) (evctl.Rule, bool) { return allrules.Find(name) }

// Families returns the names of all families of rules, in the order of reports.
func Families() []string { return check.FamilyNames() }
