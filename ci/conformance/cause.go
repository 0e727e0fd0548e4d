package conformance

import (
	"fmt"

	"github.com/evctl/evctl/ci/internal/requirement"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/text/alike"
)

// shown returns the verdicts of a clause, with one for those that say the same of many operations.
func shown(verdicts []verdict.Verdict, style Style) (out []verdict.Verdict) {
	for _, group := range alike.Group(verdicts, func(v verdict.Verdict) ([3]string, bool) {
		v.Message = v.Cause
		return [3]string{v.Service, outcome(v), said(v)}, v.Cause != "" && !style.Verbose
	}) {
		v := group[0]
		if len(group) > 1 {
			v.Item, v.Message = alike.Names(group, func(v verdict.Verdict) string { return v.Item }, false), v.Cause
		}
		out = append(out, v)
	}
	return out
}

// shownRows returns the rows of a service, with one for many operations that have the same next step.
func shownRows(s standing, style Style) []row {
	all, n := s.Rows(), len(requirement.All())
	step := func(r row) row {
		if r.Verdict != nil && r.Verdict.Cause != "" && r.Next == r.Verdict.Message {
			r.Next = r.Verdict.Cause
		}
		return r
	}
	rows := all[:n:n]
	for _, group := range alike.Group(all[n:], func(r row) ([2]string, bool) {
		return [2]string{state(r.Status), next(step(r).Status)}, !style.Verbose
	}) {
		r := group[0]
		if len(group) > 1 {
			r = row{fmt.Sprintf("%d operations", len(group)), step(r).Status}
		}
		rows = append(rows, r)
	}
	return rows
}
