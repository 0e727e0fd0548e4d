package check

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	compatrules "github.com/evctl/evctl/compat/rules"
	allrules "github.com/evctl/evctl/internal/app/rules"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/text/suggest"
)

// A Selection is what --only and --skip leave.
type Selection struct {
	Only, Skip []string // families and rule ids
}

// Select resolves names of families, rules and their aliases.
func Select(only, skip []string) (Selection, error) {
	rules := allrules.All()
	var s Selection
	var err error
	if s.Only, err = resolveNames("--only", only, rules); err != nil {
		return s, err
	}
	if s.Skip, err = resolveNames("--skip", skip, rules); err != nil {
		return s, err
	}
	if !slices.ContainsFunc(rules, func(r evctl.Rule) bool { return s.Rule(r.ID) }) {
		return s, usage.Wrap(errors.New("--only and --skip select no rule"), "remove one of the two flags")
	}
	return s, nil
}

func resolveNames(flag string, names []string, rules []evctl.Rule) ([]string, error) {
	var ids []string
	for _, name := range names {
		id, known := name, FamilyNames()
		for _, rule := range rules {
			known = append(append(known, rule.ID), rule.Aliases...)
			if slices.Contains(rule.Aliases, name) {
				id = rule.ID
			}
		}
		if !slices.Contains(known, name) {
			return nil, usage.Wrap(fmt.Errorf("%s: unknown family or rule %q%s", flag, name, suggest.Hint(name, known)),
				"families are "+strings.Join(FamilyNames(), ", ")+"; evctl explain lists the rules")
		}
		ids = append(ids, id)
	}
	return ids, nil
}

// Rule reports whether the findings of a rule are wanted.
func (s Selection) Rule(id string) bool {
	family, _, _ := strings.Cut(id, "/")
	wanted := len(s.Only) == 0 || slices.Contains(s.Only, id) || slices.Contains(s.Only, family)
	return wanted && !slices.Contains(s.Skip, id) && !slices.Contains(s.Skip, family)
}

// Family reports whether a family has rules that are wanted.
func (s Selection) Family(name string) bool {
	wanted := len(s.Only) == 0 || slices.ContainsFunc(s.Only, func(id string) bool {
		family, _, _ := strings.Cut(id, "/")
		return family == name
	})
	return wanted && !slices.Contains(s.Skip, name)
}

// Wanted drops the findings that --only and --skip leave out. What a comparison did
// not reach may be of any compat rule.
func (s Selection) Wanted(found []evctl.Finding) []evctl.Finding {
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		if f.Rule == compatrules.MoreReasons.ID && s.Family("compat") {
			return slices.Contains(s.Skip, f.Rule)
		}
		return !s.Rule(f.Rule)
	})
}
