package rules

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/link"
)

// NetworkInTx reports a call of another system inside a transaction.
var NetworkInTx = evctl.Rule{
	ID:       "lint/network-in-tx",
	Severity: evctl.Warning,
	Doc: `Code calls another system over the network while a database transaction is open.

The transaction holds its locks and its connection until the call returns, so a slow remote system slows the database.
The remote effect is not undone if the transaction rolls back, and is repeated if the transaction is retried.

Make the call before the transaction begins or after it commits. If the call must happen whenever the state is stored,
insert a validated event into the outbox.`,
}

func checkNetworkInTx(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if !inTx(s) {
				continue
			}
			call := firstEffect(s.Effects, isUnreportedNetworkCall)
			if call == nil {
				continue
			}
			finding := f.About(NetworkInTx.At(s.Pos, "%s calls another system (%s) before the transaction commits", f.Name, call.Sink), call)
			finding.Path = call.Sink
			finding.Remedy = "make the call before the transaction begins or after it commits"
			report(finding, call.Confidence)
		}
	}
}

// isUnreportedNetworkCall reports whether an effect is a request that no callee is reported for.
// A callee that makes the request in a transaction of its own gets the finding itself.
func isUnreportedNetworkCall(e *link.Effect) bool {
	inCalleeTx := !isDirectCall(e) && e.Next.InTx
	return isKind(e, catalog.Send, catalog.Mutate) && !inCalleeTx
}
