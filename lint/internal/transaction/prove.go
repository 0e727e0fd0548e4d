package transaction

import (
	"fmt"
	"slices"
	"sync"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// A prover derives verdicts from the outcomes of runs.
type prover struct {
	*codeIndex
	scheduler   *scheduler
	leakSources func() []*link.Func // calls findLeakSources on first use, and keeps the result
}

func newProver(p *link.Program, budget Budget) *prover {
	code := newCodeIndex(p)
	runTask := func(t task, limit int) outcome { return execute(code, t, limit) }
	return &prover{
		codeIndex:   code,
		scheduler:   &scheduler{budget: budget, execute: runTask, outcomes: map[task]outcome{}},
		leakSources: sync.OnceValue(func() []*link.Func { return findLeakSources(p) }),
	}
}

// Prove returns a pair for each call that inserts into an outbox beside a write, and the handling of
// each handler. The proofs share the budget of the program's [Account], and are recorded there.
// The functions that [link.Program.Asks] selects go first. An unfinished proof is never safe.
func Prove(p *link.Program, handlers []paved.Handler) ([]Pair, []Handling) {
	account := AccountOf(p)
	x := newProver(p, account.Budget)

	// Each proof writes into its own element of results or handlings, whenever the scheduler evaluates the proof.
	var proofs []*proof
	var results []*pairResult
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if candidate, ok := x.candidateAt(s); ok {
				result := &pairResult{}
				results = append(results, result)
				proofs = append(proofs, x.pairProof(candidate, result))
			}
		}
		for _, pair := range x.postponedPairs(f) { // these pairs stay undecided, and need no proof
			results = append(results, &pairResult{pair: pair, reported: true})
		}
	}
	handlings := make([]Handling, len(handlers)) // a handler without a known write keeps the zero value, which is Safe
	for i, h := range handlers {
		if h.Func != nil && slices.ContainsFunc(h.Effects, isAnyWrite) {
			proofs = append(proofs, x.handlerProof(h, &handlings[i]))
		}
	}

	x.scheduler.prove(proofs, account.total(len(p.Funcs)))
	for _, proof := range proofs {
		if proof.failure != nil {
			reason := fmt.Sprintf("the proof of the transactions of %s failed: %v", proof.fn.Display(), proof.failure)
			proof.giveUp(undecided(reason, defect.Remedy))
			account.Failed[proof.fn] = reason
		}
	}
	account.record(proofs, x.scheduler.needed())
	return reportedPairs(results), handlings
}

// A pairResult is the latest result of the proof of a pair.
type pairResult struct {
	pair     Pair
	reported bool // false if the pair is reported in a callee instead
}

func reportedPairs(results []*pairResult) (pairs []Pair) {
	for _, r := range results {
		if r.reported {
			pairs = append(pairs, r.pair)
		}
	}
	return pairs
}

// pairProof returns the proof that decides a candidate, and stores its result.
func (x *prover) pairProof(candidate Pair, result *pairResult) *proof {
	f := candidate.Row.Site.In
	p := &proof{fn: f, urgent: x.asksFor(f, candidate.Write, candidate.Row)}
	p.evaluate = func() {
		pair, reported := x.settle(candidate, f, funcSet{})
		pair = x.limitToKnownOutbox(pair.limitToKnownWrite())
		pair.Verdict = x.unlessWaiting(pair.Verdict, p)
		*result = pairResult{pair: pair, reported: reported}
	}
	p.giveUp = func(v Verdict) {
		*result = pairResult{pair: Pair{Write: candidate.Write, Row: candidate.Row, Verdict: v}, reported: true}
	}
	return p
}

// handlerProof returns the proof that decides a handler, and stores its result.
func (x *prover) handlerProof(h paved.Handler, result *Handling) *proof {
	p := &proof{fn: h.Func, urgent: x.asksFor(h.Func, h.Effects...)}
	p.evaluate = func() {
		*result = x.handling(h)
		result.Verdict = x.unlessWaiting(result.Verdict, p)
	}
	p.giveUp = func(v Verdict) { *result = Handling{Verdict: v, Effect: firstWriteOf(h)} }
	return p
}

// asksFor reports whether a proof has priority: [link.Program.Asks] selects its function,
// or a callee that leads to one of the effects.
func (x *prover) asksFor(f *link.Func, effects ...*link.Effect) bool {
	leadsThroughAsked := func(e *link.Effect) bool { return slices.ContainsFunc(e.Through(), x.program.Asks) }
	return x.program.Asks(f) || slices.ContainsFunc(effects, leadsThroughAsked)
}

// unlessWaiting returns v if the proof has finished. Otherwise it returns a verdict which says that the budget ran
// out. An unsafe verdict always stands, because further runs cannot refute it.
func (x *prover) unlessWaiting(v Verdict, p *proof) Verdict {
	if p.isFinished() || v.State == Unsafe {
		return v
	}
	shown := x.funcToBlame(p.waitsFor)
	v = x.scheduler.budget.exhausted(shown)
	if shown != p.fn {
		v.Related = []evctl.Related{{Position: shown.Pos, Depth: 1, Message: "the proof needs " + shown.Display()}}
	}
	return v
}

// funcToBlame returns the function that the verdict of an unfinished proof names: that of the first task
// with priority, or else that of the first task.
func (x *prover) funcToBlame(unfinished []task) *link.Func {
	for _, t := range unfinished {
		if x.program.Asks(t.fn) {
			return t.fn
		}
	}
	return unfinished[0].fn
}

// record stores the number of steps that the proofs needed, and the functions for whose proofs the budget did not suffice.
func (a *Account) record(proofs []*proof, needed int) {
	a.Needed = needed
	for _, p := range proofs {
		if p.failure == nil && !p.isFinished() && !slices.Contains(a.Unfinished, p.fn) {
			a.Unfinished = append(a.Unfinished, p.fn)
		}
	}
}
