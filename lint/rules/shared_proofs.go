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

// proofs say in which transactions a program writes. The runs behind them are not kept.
type proofs struct {
	pairs    []transaction.Pair
	handlers []provedHandler
}

type provedHandler struct {
	paved.Handler
	found transaction.Handling
	steps resume.Report
}

func proofsOf(p *link.Program) proofs {
	return link.Shared(p, func(p *link.Program) proofs {
		handlers := paved.New(p).Handlers(func(s *link.Site) paved.Cover { return isRecorded(facts.RouteOf(p, s)) })
		pairs, handlings := transaction.Prove(p, handlers)
		out := proofs{pairs: pairs}
		for i, h := range handlers {
			proved := provedHandler{Handler: h, found: handlings[i]}
			if h.Func != nil && !h.Inbox {
				proved.steps = resume.Check(p, h.Func)
			}
			out.handlers = append(out.handlers, proved)
		}
		return out
	})
}

// awaitsProof reports whether an unfinished proof may hide a finding of a rule in a file.
func awaitsProof(p *link.Program, rule, file string) bool {
	isInFile := func(f *link.Func) bool { return f.Pos.File == file }
	return codefacts.NeedsProofs(rule) && slices.ContainsFunc(transaction.AccountOf(p).Unfinished, isInFile)
}

// isRecorded tells whether the middleware keeps a record of a route's requests.
func isRecorded(r facts.Route) paved.Cover {
	switch {
	case len(r.Methods) == 0:
		return paved.Maybe
	case mutates(r, http.MethodPost) || mutates(r, http.MethodPatch):
		return paved.Surely
	}
	return paved.Never
}
