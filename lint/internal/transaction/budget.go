package transaction

import (
	"cmp"
	"fmt"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/link"
)

const (
	// The total budget grows by Budget.Steps for every funcsPerAllowance functions of the program.
	funcsPerAllowance = 1000
	// The total of a quick budget is Budget.Steps / quickDivisor.
	quickDivisor = 8
	// A lookalike is a write that only may be an outbox insert. Its run gets at most Budget.Steps / lookalikeDivisor,
	// because its verdict is never an error, and a program may have hundreds.
	lookalikeDivisor = 40
)

// A Budget bounds the work of all proofs of one program. The unit is a step of symbolic
// execution, so the verdicts do not depend on the speed of the machine.
type Budget struct {
	Steps int  // the most that one run may take; 0 stands for the default
	Quick bool // the total is small, and does not grow with the program
}

// An Account holds a program's budget, and the record of its use.
type Account struct {
	Budget
	Unfinished []*link.Func          // the functions that have an unfinished proof
	Failed     map[*link.Func]string // the functions whose proof has panicked, with the reason
	Needed     int                   // the steps of the finished runs
}

// AccountOf returns the account of a program. A caller sets the budget before the rules run.
func AccountOf(p *link.Program) *Account {
	return link.Shared(p, func(*link.Program) *Account { return &Account{Failed: map[*link.Func]string{}} })
}

func (b Budget) steps() int { return cmp.Or(b.Steps, codefacts.DefaultProofSteps) }

// total returns the steps that all runs may take together. The argument is the number of the program's functions.
func (b Budget) total(funcs int) int {
	if b.Quick {
		return b.steps() / quickDivisor
	}
	return b.steps() + b.steps()*funcs/funcsPerAllowance
}

// ceiling returns the most steps that one run of a task may take.
func (b Budget) ceiling(t task) int {
	if t.purpose == forLookalike {
		return max(b.steps()/lookalikeDivisor, 1)
	}
	return b.steps()
}

// IsAmple reports whether the budget lets all proofs finish in any order, given the steps that they need. The factor
// 4 covers two losses. A run that restarts with doubled limits may spend up to three times its need, and the proofs
// that go first get only three quarters of the total.
func (b Budget) IsAmple(needed, funcs int) bool { return 4*needed <= b.total(funcs) }

// exhausted returns the verdict of a proof that waits for a run of f.
func (b Budget) exhausted(f *link.Func) Verdict {
	v := Verdict{
		State:  Undecided,
		Reason: fmt.Sprintf("the budget of steps ran out before the transactions of %s were followed", f.Display()),
		Remedy: fmt.Sprintf("raise lint.proof-steps in evctl.yaml, for example to %d", min(10*b.steps(), codefacts.MaxProofSteps)),
	}
	switch {
	case b.Quick:
		v.Remedy = "run evctl check, which has a larger budget than the hook, or " + v.Remedy
	case b.steps() >= codefacts.MaxProofSteps:
		v.Remedy = "review the function, and file an exception"
	}
	return v
}
