package main

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/internal/app/explain"
)

// findRule finds a rule by id, alias, or the part of its id after the slash if
// one rule alone has it.
func findRule(name string) (evctl.Rule, error) {
	if rule, ok := ci.FindRule(name); ok {
		return rule, nil
	}
	return explain.RuleByShortName(ci.Rules(), name)
}

// resolveRule turns the name of a rule into its id.
func resolveRule(name string) (string, bool) {
	rule, ok := ci.FindRule(name)
	return rule.ID, ok
}
