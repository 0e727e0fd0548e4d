package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// KeyMintedPerAttempt reports an idempotency key that is generated anew in each attempt.
var KeyMintedPerAttempt = evctl.Rule{
	ID:       "lint/key-minted-per-attempt",
	Severity: evctl.Error,
	Doc: `A random idempotency key or event id is generated inside code that is retried: a relay, a message handler, a request handler or a retry loop.

Each attempt then sends a different key, so the receiver treats each one as a new operation. The code looks idempotent
but is not. A retry is a library's retry function, a loop that success ends, or a function of yours with such a loop; the
key may be generated in a function that the attempt calls. A key for each item of a batch is not reported,
nor is a key that a handler stores before it sends it, or that a retry generates after a lookup and then stores.

Derive the key from something that identifies the operation, such as the message id, the order id or the caller's key.
Alternatively, generate the key once, store it with the operation, and reuse it on every attempt.

## An event's id

An event id that is random or read from the clock is a warning if a relay, a retry or a message handler generates it, itself
or through helpers. The event then goes out again under another id, and no consumer can recognise the repeat.

| Code that publishes | Id to send |
|---|---|
| a relay | the id that was stored with the outbox row |
| a retry | an id that is generated once, before the first attempt |
| a message handler | an id that is derived from the consumed event's id; or insert the new event into an outbox |

An id that is generated only when the stored one is empty is not reported.
The reference lists [where an id travels](https://github.com/evctl/evctl/blob/main/docs/reference/lint.md#event-ids).`,
}

func checkKeyMintedPerAttempt(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	reportEventIDs(p, KeyMintedPerAttempt, report)
	for _, m := range link.Shared(p, generatedPerAttempt) {
		f, key := m.generator.In, keyName(p, m.set)
		finding := KeyMintedPerAttempt.At(m.set.Site.Pos, "%s generates a random %s in %s, so each attempt has a different key", f.Name, key, m.attempt)
		finding.Subject, finding.Path, finding.Key = f.Subject(), key, key
		finding.Related = []evctl.Related{{Position: m.generator.Pos, Message: "generated here"}}
		finding.Remedy = "derive the key from the message or order id, or generate it once and store it"
		report(finding, m.set.Confidence)
	}
}

// A generatedKey is a key that one function generates and sets in each attempt:
//
//	req.Header.Set("Idempotency-Key", uuid.NewString())
type generatedKey struct {
	generator *link.Site   // the call that returns the random value
	set       *link.Effect // the effect that puts the value into a header or a field
	attempt   string       // names the repeated code in the message, such as "a retry"
}

// generatedPerAttempt returns the random keys that differ between the attempts of one operation.
// A key that is stored for later attempts is left out.
func generatedPerAttempt(p *link.Program) (generated []generatedKey) {
	tracer, calledByRetry := keys.NewTracer(p), attemptFuncs(p)
	for _, f := range p.Funcs {
		for set := range effectsAt(f.Sites) {
			if !catalog.IsKeyName(keyName(p, set)) {
				continue
			}
			generator := keys.Minted(f, p.Role(set, catalog.Value)) // a call such as uuid.NewString()
			if generator == nil {
				continue
			}
			attempt, isRepeated := describeAttempt(set.Site, generator, calledByRetry[f])
			if !isRepeated {
				continue
			}
			// Storing the key does not help a retry that never looks it up.
			isRetried := calledByRetry[f] || inRetryLoop(generator)
			ignoresStoredKey := isRetried && !looksUpFirst(generator)
			if ignoresStoredKey || !tracer.Stores(generator) {
				generated = append(generated, generatedKey{generator, set, attempt})
			}
		}
	}
	return generated
}

// describeAttempt names the code that generates and sets a new key each time one operation is repeated.
// isRepeated is false if the code runs once for each operation. inRetry says that a retry calls the function of the two sites.
func describeAttempt(set, generator *link.Site, inRetry bool) (attempt string, isRepeated bool) {
	f := set.In
	// In for _, item := range batch { send(item, uuid.New()) }, each item rightly gets its own key, even if
	// a retry reaches f. The exception is a function that is itself run until it succeeds (Retried).
	generatesPerItem := generator.InLoop && !f.Retried
	switch {
	case inRetry && !generatesPerItem:
		return "a retry", true
	case slices.ContainsFunc(f.Callers, isCallStep):
		return "a step that repeats its call", true
	case consumes(f):
		return "a message handler", true
	case handlesRequests(f):
		return "a request handler", true
	case inRetryLoop(set) && inRetryLoop(generator) && !onlyStores(f.Sites):
		return "a loop", true
	}
	return "", false
}

// looksUpFirst reports whether the attempt may read the database before it generates the key.
// Such code probably generates a key only if it finds no stored one.
func looksUpFirst(generator *link.Site) bool {
	return anyEffect(sitesBefore(generator), func(e *link.Effect) bool {
		inSameAttempt := e.Site.InLoop == generator.InLoop // a read before a retry loop does not run again
		return e.Kind == catalog.Read && inSameAttempt
	})
}

// attemptFuncs returns the functions that run once in each attempt of a retry.
func attemptFuncs(p *link.Program) map[*link.Func]bool {
	depths := retryDepths{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			retriedByLoop := inRetryLoop(s) && !onlyStores(f.Sites)
			for _, target := range s.Targets {
				retriedByCallee := target.Retry && !onlyStores(target.Sites)
				if retriedByLoop || retriedByCallee {
					depths.visit(s, target.Func, 0)
				}
			}
		}
	}
	attempts := map[*link.Func]bool{}
	for f := range depths {
		attempts[f] = true
	}
	return attempts
}

// retryDepths maps each function that a retry reaches to its least call depth. The retried function has depth 0.
type retryDepths map[*link.Func]int

// visit records a callee and its own callees. It does not follow loops over items, goroutines
// and consumers: a retry around them restarts a worker, and repeats no operation.
func (d retryDepths) visit(call *link.Site, callee *link.Func, depth int) {
	if known, seen := d[callee]; seen && known <= depth {
		return
	}
	if depth > maxKeyDepth || call.How == effects.Go {
		return
	}
	if isRetriedItself := depth == 0; !isRetriedItself && consumes(callee) {
		return
	}
	d[callee] = depth
	for _, s := range callee.Sites {
		if s.InLoop {
			continue
		}
		for _, target := range s.Targets {
			d.visit(s, target.Func, depth+1)
		}
	}
}

// onlyStores reports whether call sites write to the database and send nothing, like a
// transaction that is retried after a conflict. No receiver sees its key twice.
func onlyStores(sites []*link.Site) bool {
	stores := func(e *link.Effect) bool { return e.IsWrite() || e.Kind == catalog.Outbox }
	sends := func(e *link.Effect) bool {
		return isKind(e, catalog.Send, catalog.Mutate, catalog.RPC, catalog.Publish)
	}
	return anyEffect(sites, stores) && !anyEffect(sites, sends)
}

// isCallStep reports whether a site calls idempotency.Call of pavedroad, whose function a resumed request may run again.
func isCallStep(s *link.Site) bool {
	return s.Notes[note.Role] == note.RoleTx && isCataloguedAs(s, catalog.Run)
}
