package servicecheck

import (
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/gocode"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// buildsOn reports whether a clause is about the mechanism that another clause asks for.
// Code without that mechanism misses both clauses, but fails only the other one.
func buildsOn(clause, other string) bool {
	var prefixes []string
	switch other {
	case "OBX-001": // an outbox
		prefixes = []string{"REG-", "RLY-", "ENV-", "TOP-"}
	case "RLY-003": // a relay of pending rows
		prefixes = []string{"RLY-"}
	case "KEY-001": // an idempotency key
		prefixes = []string{"KEY-", "REC-", "OBS-", "MRG-"}
	case "REC-005", "REC-010": // a table of keys
		prefixes = []string{"REC-"}
	case "CON-002", "CON-003": // an inbox
		prefixes = []string{"CON-003", "CON-004", "CON-011", "DLQ-"}
	case "DRV-001": // a key for a call
		prefixes = []string{"DRV-"}
	}
	return clause != other && slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(clause, prefix) })
}

// revealed returns, for each fresh failure that a fix brings into view, the failure that was fixed.
func (c checker) revealed(before []contracts.Service, old []evctl.Finding, fresh []*verdict.Verdict) map[*verdict.Verdict]verdict.Verdict {
	var code []evctl.Finding
	if lint := gocode.ForServices(c.out); lint != nil {
		code = lint.Findings
	}
	repairs := map[string]*repair{}
	for _, v := range fresh {
		if repairs[v.Service] == nil {
			repairs[v.Service] = newRepair(c, c.verdictsOf(before, old, v.Service), c.verdictsOf(c.out.Services, code, v.Service))
		}
	}
	fixes := map[*verdict.Verdict]verdict.Verdict{}
	for _, sameItem := range []bool{true, false} { // a fix covers its own function first
		for _, v := range fresh {
			if _, done := fixes[v]; done {
				continue
			}
			if fixed, ok := repairs[v.Service].take(*v, sameItem); ok {
				fixes[v] = fixed
			}
		}
	}
	return fixes
}

// verdictsOf returns the verdicts on a service. A publish that lint leaves undecided counts as a
// dual write, because its fix is the same.
func (c checker) verdictsOf(services []contracts.Service, found []evctl.Finding, name string) []verdict.Verdict {
	i := slices.IndexFunc(services, func(s contracts.Service) bool { return s.Name == name })
	if i < 0 {
		return nil
	}
	verdicts := slices.Clone(services[i].Verdicts)
	root := gocode.RootOf(c.Change.Head.Files, services[i].File)
	aboutPublish := []string{codefacts.PublishQuestion, lintrules.DualWrite.ID, lintrules.PublishInTx.ID}
	for _, f := range found {
		isUndecided := f.Rule == lintrules.Undecided.ID && slices.Contains(aboutPublish, f.Path)
		if isUndecided && change.IsBelow(f.Position.File, root) {
			verdicts = append(verdicts, verdict.Verdict{Clause: "OBX-001", Item: f.Subject, Outcome: verdict.Fail, Position: f.Position})
		}
	}
	return verdicts
}

// A repair is what a change fixes in one service.
type repair struct {
	checker
	before, after []verdict.Verdict
	fixed         []verdict.Verdict
	gain          map[string]int   // by clause, the fall in the number of faults; a fault that moves is no gain
	spent         map[string][]int // by clause, the indexes in fixed that have covered a failure
}

func newRepair(c checker, before, after []verdict.Verdict) *repair {
	r := &repair{checker: c, before: before, after: after, gain: map[string]int{}, spent: map[string][]int{}}
	type fault struct{ clause, item, key, views string }
	remaining := map[fault]int{}
	for _, v := range after {
		if fails(v) {
			r.gain[v.Clause]--
			remaining[fault{v.Clause, v.Item, v.Key, v.Views}]++
		}
	}
	for _, v := range before {
		if !fails(v) {
			continue
		}
		r.gain[v.Clause]++
		key := fault{v.Clause, v.Item, v.Key, v.Views}
		remaining[key]--
		if remaining[key] < 0 {
			r.fixed = append(r.fixed, v)
		}
	}
	return r
}

func fails(v verdict.Verdict) bool { return v.Outcome == verdict.Fail || v.Outcome == verdict.Waived }

// take returns the fixed failure that hid v. In code, one fix covers one failure of each clause.
func (r *repair) take(v verdict.Verdict, sameItem bool) (verdict.Verdict, bool) {
	for i, fixed := range r.fixed {
		isCandidate := (fixed.Item == v.Item) == sameItem && !slices.Contains(r.spent[v.Clause], i)
		if !isCandidate || !r.hid(fixed, v) {
			continue
		}
		if v.Repeats != "" && !repeatsEvent(fixed, v) {
			r.spent[v.Clause] = append(r.spent[v.Clause], i)
		}
		return fixed, true
	}
	return verdict.Verdict{}, false
}

// hid reports whether the base branch missed the duty of v as well, behind the failure that is fixed.
func (r *repair) hid(fixed, v verdict.Verdict) bool {
	switch {
	case fixed.Clause == v.Clause: // lint's error gives way to a lesser fault
		return fixed.Item == v.Item && fixed.Views != ""
	case r.gain[fixed.Clause] <= 0:
		return false
	case repeatsEvent(fixed, v):
		return fixed.Item == v.Item || r.reachesAddedLine(v)
	case !buildsOn(v.Clause, fixed.Clause):
		return false
	case v.Repeats != "": // code has no pass for each call, but an old call without a finding kept the clause
		return r.addsLine(v.Position)
	case strings.HasPrefix(v.Clause, "RLY-"): // a relay that never runs is worse than the old code
		return false
	}
	return !r.kept(v) && r.mayHaveHad(v)
}

// repeatsEvent reports whether v may be about a redelivery that repeats the outbox insert of a fix.
// That redelivery repeated the old publish too.
func repeatsEvent(fixed, v verdict.Verdict) bool {
	return fixed.Clause == "OBX-001" && v.Clause == "CON-002" && v.Repeats != ""
}

// reachesAddedLine reports whether v is about an old call that now leads to a line of the change.
func (r *repair) reachesAddedLine(v verdict.Verdict) bool {
	if r.out.Code.Lint == nil || r.addsLine(v.Position) {
		return false
	}
	isAdded := func(step evctl.Related) bool { return r.addsLine(step.Position) }
	return slices.ContainsFunc(r.out.Code.Lint.Findings, func(f evctl.Finding) bool {
		return f.ID() == v.Repeats && slices.ContainsFunc(f.Related, isAdded)
	})
}

// kept reports whether the base branch keeps the clause for the item of v.
func (r *repair) kept(v verdict.Verdict) bool {
	return slices.ContainsFunc(r.before, func(was verdict.Verdict) bool {
		holds := was.Outcome == verdict.Pass || was.Outcome == verdict.Warn
		overlaps := was.Item == v.Item || was.Item == "" || v.Item == ""
		return was.Clause == v.Clause && holds && overlaps
	})
}

// mayHaveHad reports whether the base branch has the item of v, or leaves open which items the clause has.
func (r *repair) mayHaveHad(v verdict.Verdict) bool {
	return slices.ContainsFunc(r.before, func(was verdict.Verdict) bool {
		listsNone := was.Outcome == verdict.NotApplicable && was.Item == ""
		isOpen := was.Outcome == verdict.NotConfigured || was.Outcome == verdict.Inconclusive || listsNone
		if was.Item == v.Item {
			return true
		}
		if was.Clause != v.Clause || !isOpen {
			return false
		}
		stays := func(now verdict.Verdict) bool { return now.Clause == was.Clause && now.Item == was.Item }
		return was.Item == "" || !slices.ContainsFunc(r.after, stays)
	})
}

// addsLine reports whether the change writes a line. A line that only moves is old.
func (r *repair) addsLine(at evctl.Position) bool {
	analysed := os.DirFS(r.Policy.Config.Root) // lint reads the work tree, not its merge with the base branch
	if r.Change.Staged {
		analysed = r.Change.Head.Files
	}
	text, err := fs.ReadFile(analysed, at.File)
	lines := strings.Split(string(text), "\n")
	if err != nil || !r.Change.Paths[at.File] || at.Line < 1 || at.Line > len(lines) {
		return false
	}
	line := strings.TrimSpace(lines[at.Line-1])
	return r.occurrences(r.Change.Head.Files, line) > r.occurrences(r.Change.Base.Files, line)
}

// occurrences counts a line in one side of the changed Go files.
func (r *repair) occurrences(side fs.FS, line string) (n int) {
	for file := range r.Change.Paths {
		if change.IsGo(file) {
			text, _ := fs.ReadFile(side, file) // one side lacks an added or deleted file
			n += strings.Count(string(text), line)
		}
	}
	return n
}
