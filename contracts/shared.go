package contracts

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// verdictFindings returns the findings among the verdicts of a service. A parameter or
// response that several operations share is one finding, that of the most severe verdict.
// Operations with an exception keep a finding of their own.
func verdictFindings(verdicts []verdict.Verdict) []evctl.Finding {
	type cause struct {
		rule, key, message string
		at                 evctl.Position
		isNew              bool
	}
	var found []evctl.Finding
	index, sharers := map[cause]int{}, map[int][]string{}
	for _, v := range verdicts {
		f, ok := v.Finding()
		if !ok {
			continue
		}
		c := cause{rule: v.Rule, key: v.Key, message: v.Message, at: v.Position, isNew: v.New}
		switch i, seen := index[c]; {
		case v.Waiver != nil || !strings.HasPrefix(v.Rule, "rfc/key-00"):
			found = append(found, f)
		case !seen:
			index[c] = len(found)
			sharers[len(found)] = []string{v.Item}
			found = append(found, f)
		default:
			sharers[i] = append(sharers[i], v.Item)
			if f.Severity == evctl.Error && found[i].Severity != evctl.Error {
				found[i] = f
			}
		}
	}
	for i, operations := range sharers {
		if len(operations) == 1 {
			continue
		}
		found[i].SharedBy = operations
		found[i].Message += fmt.Sprintf(" (shared by %d operations)", len(operations))
		found[i].Cause = ""
	}
	return found
}

// causes returns the cause of each verdict of a service: "" unless the verdict is about an operation.
func causes(s *service.Service) func(verdict.Verdict) string {
	routes := map[string][]string{}
	for _, e := range s.Endpoints() {
		routes[e.Name()] = append(routes[e.Name()], e.Method+" "+e.Path)
	}
	return func(v verdict.Verdict) string {
		if routes[v.Item] == nil {
			return ""
		}
		for _, route := range routes[v.Item] {
			if rest, ok := strings.CutPrefix(v.Message, route+" "); ok {
				return "the operation " + rest
			}
			if rest, ok := strings.CutPrefix(v.Message, route+": "); ok {
				return rest
			}
		}
		return v.Message
	}
}
