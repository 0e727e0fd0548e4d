package contracts

import (
	"context"
	"io/fs"
	"maps"
	"reflect"
	"slices"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/hidden"
	"github.com/evctl/evctl/internal/rfc/evidence"
	"github.com/evctl/evctl/internal/rfc/openapi"
)

// unchanged reports whether a service is in substance the one that had a failure on the base branch.
func unchanged(ctx context.Context, was, now *service.Service, failure result) (same bool) {
	base, folder := hidden.Of(was.Org).Tree, was.Resolve(".")
	if !failure.outdated {
		return sameFiles(base, was, now) && sameSpec(base, was, now)
	}
	base.About(ctx, failure.run, func(then evidence.Tree) {
		if failure.Item != "" { // the commit that brought a test's file may also have brought the correction
			state, _ := then.State(folder, inputsOf(was))
			if (&evidence.File{State: state}).ID() != failure.Of {
				return
			}
		}
		same = sameFiles(then, was, now) && sameSpec(then, was, now)
	})
	return same
}

func inputsOf(s *service.Service) (inputs []string) {
	for _, file := range s.Files {
		inputs = append(inputs, evidence.Relative(s.Resolve("."), file))
	}
	return inputs
}

// sameFiles compares all but the contract. What cannot be read shows no change.
func sameFiles(then evidence.Tree, was, now *service.Service) bool {
	before, err1 := then.Substance(was.Resolve("."), inputsOf(was))
	after, err2 := hidden.Of(now.Org).Tree.Substance(now.Resolve("."), inputsOf(was))
	delete(before, evidence.Relative(was.Resolve("."), was.File))
	delete(after, evidence.Relative(now.Resolve("."), now.File))
	return err1 != nil || err2 != nil || maps.Equal(before, after)
}

// sameSpec compares what the contracts declare, apart from their evidence and waivers.
func sameSpec(then evidence.Tree, was, now *service.Service) bool {
	declared := func(s service.Spec) service.Spec {
		s.Evidence, s.Waivers, s.Probe.Evidence, s.Probe.MaxAge, s.Consumes = nil, nil, "", service.Duration{}, slices.Clone(s.Consumes)
		for i := range s.Consumes {
			s.Consumes[i].FullReplayTest = service.Subscription{}.FullReplayTest
		}
		return s
	}
	text, _ := fs.ReadFile(then, was.File)
	before, err := service.Parse(was.File, text)
	if err != nil {
		return false
	}
	spec, api := &before.Spec, now.API.Value
	spec.Operations, spec.Probe.Cases = openapi.Spread(api, spec.Operations), openapi.Spread(api, spec.Probe.Cases)
	return reflect.DeepEqual(declared(before.Spec), declared(now.Spec))
}

// renamed returns the name that an operation has now, going by its method and path. Any other item keeps its name.
func renamed(was, now *service.Service, item string) string {
	for _, old := range was.Operations() {
		if old.Name() != item || old.Path == "" {
			continue
		}
		all := now.Operations()
		if i := slices.IndexFunc(all, func(o openapi.Operation) bool { return o.Method == old.Method && o.Path == old.Path }); i >= 0 {
			return all[i].Name()
		}
	}
	return item
}

// removed reports whether the service no longer has the item of a test's result.
func removed(was, now *service.Service, item string) bool {
	return item != was.Metadata.Name && (was.API.State == service.Absent || now.API.State != service.Absent) && now.Lacks(item) && now.Lacks(renamed(was, now, item))
}

// noLongerApplies reports whether a change removes, from the contract and from the code, all that an analyzer's failure was about.
func noLongerApplies(was, now *service.Service, failure result, o Options) bool {
	if sameFiles(hidden.Of(was.Org).Tree, was, now) && !failure.outdated {
		return false
	}
	found, _ := was.Reported(failure.about)
	clauses := func(s *service.Service, reports []service.Report, is func(verdict.Verdict) bool) map[string]bool {
		with, set := *s, map[string]bool{}
		with.Org, with.Reports = now.Org, reports
		for _, v := range judge(&with, o).Verdicts {
			if is(v) {
				set[v.Clause] = true
			}
		}
		return set
	}
	failed := clauses(was, []service.Report{{Results: found}}, func(v verdict.Verdict) bool { return v.Outcome == verdict.Fail && v.Position == found[0].Position })
	applies := func(v verdict.Verdict) bool { return v.Outcome != verdict.NotApplicable }
	before, after := clauses(was, nil, applies), clauses(now, nil, applies)
	for clause := range failed {
		if !before[clause] || after[clause] {
			return false
		}
	}
	return len(failed) > 0
}
