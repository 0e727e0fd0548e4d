package transaction

import (
	"cmp"
	"slices"

	"github.com/evctl/evctl/lint/internal/defect"
	"github.com/evctl/evctl/lint/link"
)

// firstAttempt is the limit of a task's first run. Most runs need less.
const firstAttempt = 2000

// A purpose is the reason for running a function.
type purpose int

const (
	forOutbox         purpose = iota // a pair with a known outbox insert, or a search for leaked transactions
	forLookalike                     // a pair whose row only may be an outbox insert
	forRequestHandler                // a handler behind the idempotency middleware
	forInboxHandler                  // a handler of an inbox
)

// A task is a function to run. Proofs share the outcome of a task.
type task struct {
	fn      *link.Func
	purpose purpose
}

// A proof derives one verdict from the outcomes of tasks. The outcomes so far tell which further
// tasks the proof needs, so the proof is evaluated again whenever one of its tasks ends.
type proof struct {
	fn       *link.Func    // holds the call that the verdict is about
	urgent   bool          // the proof goes first; see link.Program.Asks
	evaluate func()        // computes and stores the verdict from the outcomes so far
	waitsFor []task        // the unfinished tasks that the last evaluation needed
	failure  error         // a panic in an evaluation or in a needed run; it voids the stored verdict
	giveUp   func(Verdict) // replaces the stored verdict after a failure
}

// isFinished reports whether the last evaluation had all the outcomes that it needed.
func (p *proof) isFinished() bool { return len(p.waitsFor) == 0 }

// A scheduler divides a budget among the tasks of proofs.
type scheduler struct {
	budget   Budget
	execute  func(t task, limit int) outcome
	outcomes map[task]outcome // the outcome of the latest attempt at each task
	current  *proof           // the proof that is being evaluated
}

// outcomeOf returns the latest outcome of a task. The outcome is final if the run has finished or has had the
// highest allowed limit. If the run has not finished, the current proof waits for the task. A forLookalike task with
// a final outcome is the exception: its verdict is never an error, and a directive helps more than a larger budget.
func (s *scheduler) outcomeOf(t task) (_ outcome, final bool) {
	o := s.outcomes[t] // the zero outcome before the first attempt
	final = s.isFinal(t)
	s.current.failure = cmp.Or(s.current.failure, o.failure)
	isGivenUp := final && t.purpose == forLookalike
	if !o.finished && !isGivenUp {
		s.current.waitsFor = append(s.current.waitsFor, t)
	}
	return o, final
}

// isFinal reports whether a further attempt at a task would give nothing new.
func (s *scheduler) isFinal(t task) bool {
	o := s.outcomes[t]
	return o.finished || o.failure != nil || o.limit >= s.budget.ceiling(t)
}

// prove spends at most total steps on the proofs. The urgent proofs go first, but leave a quarter
// of the steps to the others, because a change of code can cause a fault in any package.
func (s *scheduler) prove(proofs []*proof, total int) {
	var urgent []*proof
	for _, p := range proofs {
		s.evaluate(p)
		if p.urgent {
			urgent = append(urgent, p)
		}
	}
	if len(urgent) < len(proofs) {
		reserved := total / 4
		spent := s.advance(urgent, total-reserved)
		total -= spent
	}
	s.advance(proofs, total)
	for _, p := range proofs {
		s.refresh(p)
	}
}

// advance runs the tasks of proofs in rounds, and returns the steps spent. A round attempts
// the tasks that have had the lowest limit so far, so cheap tasks finish before costly ones.
func (s *scheduler) advance(proofs []*proof, allowance int) (spent int) {
	for {
		open := s.openTasks(proofs)
		if len(open) == 0 {
			return spent
		}
		round, lastLimit := s.leastTried(open)
		fairShare := (allowance - spent) / len(open)
		for _, t := range round {
			limit := min(nextLimit(lastLimit, fairShare), s.budget.ceiling(t), allowance-spent)
			if limit <= lastLimit { // the steps that are left would take the run no further than its last attempt
				return spent
			}
			if err := defect.Catch(func() { s.outcomes[t] = s.execute(t, limit) }); err != nil {
				s.outcomes[t] = outcome{failure: err}
			}
			spent += min(s.outcomes[t].steps, limit) // a run may overshoot its limit before it stops
		}
	}
}

// nextLimit returns the limit of a task's next attempt. An attempt starts
// from the beginning, so the limit at least doubles.
func nextLimit(lastLimit, fairShare int) int {
	if lastLimit == 0 {
		return max(min(firstAttempt, fairShare), 1)
	}
	return max(2*lastLimit, fairShare)
}

// openTasks returns the tasks that the proofs wait for, and that may yet finish.
func (s *scheduler) openTasks(proofs []*proof) (open []task) {
	seen := map[task]bool{}
	for _, p := range proofs {
		s.refresh(p)
		for _, t := range p.waitsFor {
			if !seen[t] && !s.isFinal(t) {
				seen[t] = true
				open = append(open, t)
			}
		}
	}
	return open
}

// leastTried returns the tasks whose latest attempt had the lowest limit, and that limit.
func (s *scheduler) leastTried(tasks []task) (least []task, limit int) {
	limit = s.outcomes[tasks[0]].limit
	for _, t := range tasks {
		limit = min(limit, s.outcomes[t].limit)
	}
	hadMore := func(t task) bool { return s.outcomes[t].limit > limit }
	return slices.DeleteFunc(slices.Clone(tasks), hadMore), limit
}

// refresh evaluates a proof again if one of the tasks that it waits for has a final outcome.
func (s *scheduler) refresh(p *proof) {
	if slices.ContainsFunc(p.waitsFor, s.isFinal) {
		s.evaluate(p)
	}
}

// evaluate computes the verdict of a proof anew. Meanwhile, outcomeOf lists the tasks that the proof waits for.
func (s *scheduler) evaluate(p *proof) {
	s.current = p
	p.waitsFor = nil
	if err := defect.Catch(p.evaluate); err != nil {
		p.failure = err
	}
}

// needed returns the steps of the runs whose outcome is final.
func (s *scheduler) needed() (steps int) {
	for t, o := range s.outcomes {
		if s.isFinal(t) {
			steps += min(o.steps, o.limit)
		}
	}
	return steps
}
