package rules

// This file runs the proofs of transactions once for a program, for all rules that need them.

import (
	"net/http"
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/resume"
	"github.com/evctl/evctl/lint/internal/transaction"
	"github.com/evctl/evctl/lint/link"
)

// proofs hold the results of package transaction, which finds the transaction of each write.
type proofs struct {
	pairs    []transaction.Pair // each pair is an outbox insert and a write of state, which must share a transaction
	handlers []provedHandler
}

// A provedHandler is a handler under pavedroad's inbox or idempotency middleware, with the results about it.
type provedHandler struct {
	paved.Handler
	writes transaction.Handling // the verdict on whether its writes use pavedroad's transaction, and its other mistakes
	steps  resume.Report        // the inputs of its steps that a resumed attempt may not get again
}

// proofsOf returns the proofs of a program. Only the first call computes them.
func proofsOf(p *link.Program) proofs {
	return link.Shared(p, func(p *link.Program) proofs {
		handlers := paved.New(p).Handlers(func(s *link.Site) paved.Cover { return middlewareCover(facts.RouteOf(p, s)) })
		pairs, handlings := transaction.Prove(p, handlers)
		out := proofs{pairs: pairs}
		for i, h := range handlers {
			proved := provedHandler{Handler: h, writes: handlings[i]}
			isFound := h.Func != nil
			if isFound && !h.Inbox { // only the idempotency middleware runs steps
				proved.steps = resume.Check(p, h.Func)
			}
			out.handlers = append(out.handlers, proved)
		}
		return out
	})
}

// awaitsProof reports whether an unfinished or failed proof may hide a finding of a rule in a file.
func awaitsProof(p *link.Program, rule, file string) bool {
	isInFile := func(f *link.Func) bool { return f.Pos.File == file }
	account := transaction.AccountOf(p)
	return codefacts.NeedsProofs(rule) && (len(account.Failed) > 0 || slices.ContainsFunc(account.Unfinished, isInFile))
}

// middlewareCover tells whether the idempotency middleware keeps a record of a route's requests,
// as it does for POST and PATCH. The answer is Maybe if the route's method is not known.
func middlewareCover(r facts.Route) paved.Cover {
	switch {
	case len(r.Methods) == 0:
		return paved.Maybe
	case isChangingRoute(r, http.MethodPost) || isChangingRoute(r, http.MethodPatch):
		return paved.Surely
	}
	return paved.Never
}
