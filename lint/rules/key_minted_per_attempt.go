package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// KeyMintedPerAttempt is an idempotency key that a second attempt does not
// repeat.
var KeyMintedPerAttempt = evctl.Rule{
	ID:       "lint/key-minted-per-attempt",
	Severity: evctl.Error,
	Doc: `A random idempotency key is generated inside code that is retried: a message handler, a request handler or a retry loop.

Each attempt then sends a different key, so the receiver treats each one as a new operation. The code looks idempotent
but is not. A retry is a library's retry function, a loop that success ends, or a function of yours with such a loop; the
key may be generated in a function that the attempt calls. A key for each item of a batch is not reported,
nor is a key that a handler stores before it sends it, or that a retry generates after a lookup and then stores.

Derive the key from something that identifies the operation, such as the message id, the order id or the caller's key.
Alternatively, generate the key once, store it with the operation, and reuse it on every attempt.`,
}

func checkKeyMintedPerAttempt(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, m := range mintedPerAttempt(p, keys.NewTracer(p)) {
		f, key := m.made.In, keyName(p, m.set)
		finding := KeyMintedPerAttempt.At(m.set.Site.Pos, "%s generates a random %s in %s, so each attempt has a different key", f.Name, key, m.attempt)
		finding.Subject, finding.Path, finding.Key = f.Subject(), key, key
		finding.Related = []evctl.Related{{Position: m.made.Pos, Message: "generated here"}}
		finding.Remedy = "derive the key from the message or order id, or generate it once and store it"
		report(finding, m.set.Confidence)
	}
}

// A mintedKey is a key that one function generates and sets in each attempt.
type mintedKey struct {
	made    *link.Site
	set     *link.Effect
	attempt string // what runs again
}

func mintedPerAttempt(p *link.Program, tracer *keys.Tracer) (out []mintedKey) {
	attempts := attemptFuncs(p)
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			for _, e := range s.Effects {
				if !catalog.IsKeyName(keyName(p, e)) {
					continue
				}
				made := keys.Minted(f, p.Role(e, catalog.Value), 0)
				if made == nil {
					continue
				}
				attempt := runsAgain(s, made, attempts[f])
				if attempt != "" && ((attempts[f] || inRetryLoop(made)) && !looksUpFirst(made) || !tracer.Stores(made)) {
					out = append(out, mintedKey{made, e, attempt})
				}
			}
		}
	}
	return out
}

// looksUpFirst reports whether a database read may precede a site in its attempt, as in code that
// generates a key only if none is stored.
func looksUpFirst(made *link.Site) bool {
	return anyEffect(made.In.Sites[:made.Index], func(e *link.Effect) bool { return e.Kind == catalog.Read && e.Site.InLoop == made.InLoop })
}

// attemptFuncs returns the functions that run once in each attempt of a retry. It
// does not follow loops over items, goroutines and consumers: a retry around
// those restarts a worker, and repeats no operation.
func attemptFuncs(p *link.Program) map[*link.Func]bool {
	depths := map[*link.Func]int{}
	var visit func(s *link.Site, t link.Target, depth int)
	visit = func(s *link.Site, t link.Target, depth int) {
		if old, seen := depths[t.Func]; seen && old <= depth || depth > maxKeyDepth || s.How == effects.Go || depth > 0 && consumes(t.Func) {
			return
		}
		depths[t.Func] = depth
		for _, inner := range t.Sites {
			for _, callee := range inner.Targets {
				if !inner.InLoop {
					visit(inner, callee, depth+1)
				}
			}
		}
	}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			for _, t := range s.Targets {
				if t.Retry && !onlyStores(t.Sites) || inRetryLoop(s) && !onlyStores(f.Sites) {
					visit(s, t, 0)
				}
			}
		}
	}
	out := map[*link.Func]bool{}
	for f := range depths {
		out[f] = true
	}
	return out
}

func inRetryLoop(s *link.Site) bool { return s.Notes[note.RetryLoop] != "" }

// onlyStores reports whether sites write to the database and send nothing, like a
// transaction that is retried after a conflict. No receiver sees its key twice.
func onlyStores(sites []*link.Site) bool {
	return anyEffect(sites, func(e *link.Effect) bool { return e.IsWrite() || e.Kind == catalog.Outbox }) &&
		!anyEffect(sites, func(e *link.Effect) bool {
			return e.Kind == catalog.Send || e.Kind == catalog.Mutate || e.Kind == catalog.RPC || e.Kind == catalog.Publish
		})
}

// runsAgain says what generates and sets a key again for one operation, or "".
func runsAgain(set, made *link.Site, attempt bool) string {
	switch f := set.In; {
	case attempt && (f.Retried || !made.InLoop):
		return "a retry"
	case slices.ContainsFunc(f.Callers, isCallStep):
		return "a step that repeats its call"
	case consumes(f):
		return "a message handler"
	case handlesRequests(f):
		return "a request handler"
	case inRetryLoop(set) && inRetryLoop(made) && !onlyStores(f.Sites):
		return "a loop"
	}
	return ""
}

// isCallStep reports whether a site is a Call of pavedroad/idempotency.
func isCallStep(s *link.Site) bool {
	return s.Notes[note.Role] == note.RoleTx && s.Site.Has(catalog.Run)
}

// handlesRequests reports whether a function by its parameters answers HTTP
// requests.
func handlesRequests(f *link.Func) bool {
	return slices.ContainsFunc(f.Params, func(p effects.Parameter) bool {
		t := p.Type[strings.LastIndexByte(p.Type, '/')+1:]
		switch t {
		case "http.Request", "gin.Context", "v4.Context", "echo.Context", "v2.Ctx", "v3.Ctx", "fiber.Ctx":
			return true
		}
		return false
	})
}
