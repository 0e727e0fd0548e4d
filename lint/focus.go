package lint

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/transaction"
	"github.com/evctl/evctl/lint/link"
)

// A Focus says which part of a result matters most to the caller of [Run].
//
// Lint tries to prove in which transaction each write runs. All these proofs share one budget of steps,
// which may run out. So the packages of Options.Changed and of Folders are proved first.
//
// A nil Focus differs from an empty one: it asks for all facts, while an empty one asks only for the payloads.
type Focus struct {
	// All means that all folders matter equally: Folders is ignored.
	All     bool
	Folders []string // relative to the root
	// Below lists the folder trees for which the caller needs Result.Facts, the data for the RFC rules. If any package
	// lies in one of these trees, the facts of the whole build are collected. Otherwise only the payloads of events are.
	Below []string
	// Quick asks for a small budget that does not grow with the program, as in a hook.
	Quick bool
}

// A demand is the internal form of a Focus and the related options. It decides how much work the analysis does.
type demand struct {
	budget   transaction.Budget
	first    []string // folders whose proofs go first, sorted
	allFacts bool     // facts are collected in any case
	below    []string // otherwise, facts are collected if a package is in or below one of these folders
}

func (o Options) demand() demand {
	d := demand{budget: transaction.Budget{Steps: o.ProofSteps}}
	for _, file := range o.Changed {
		if path.Ext(file) == ".go" {
			d.first = union(d.first, []string{path.Dir(file)})
		}
	}
	if o.Focus == nil { // the caller has not said which facts it needs
		d.allFacts = true
		return d
	}
	d.budget.Quick = o.Focus.Quick
	d.below = o.Focus.Below
	if !o.Focus.All {
		d.first = union(d.first, o.Focus.Folders)
	}
	return d
}

// needsFacts reports whether facts must be collected for a build whose packages are in the folders.
func (d demand) needsFacts(folders []string) bool {
	return d.allFacts || slices.ContainsFunc(folders, d.isBelow)
}

func (d demand) isBelow(folder string) bool {
	return slices.ContainsFunc(d.below, func(top string) bool { return top == "." || strings.HasPrefix(folder+"/", top+"/") })
}

// plan sets the budget and the order of a program's proofs.
// While the rules run, the returned account records the steps used and the unfinished proofs.
func (d demand) plan(p *link.Program) *transaction.Account {
	goesFirst := func(f *link.Func) bool { return slices.Contains(d.first, path.Dir(f.Pos.File)) }
	p.Asked = goesFirst
	account := transaction.AccountOf(p)
	account.Budget = d.budget
	return account
}

// unfinished returns the places of the proofs that ran out of steps or panicked.
func unfinished(account *transaction.Account) (places []Place) {
	for _, f := range account.Unfinished {
		places = append(places, Place{Unfinished, f.Pos, "the budget of steps ran out in a proof about " + f.Display()})
	}
	for f, reason := range account.Failed {
		places = append(places, Place{Kind: Failed, Position: f.Pos, Text: reason})
	}
	return places
}
