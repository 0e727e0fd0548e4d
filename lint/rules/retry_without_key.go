package rules

import (
	"net/http"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// RetryWithoutKey reports a retry of a request or an insert that does harm when it is repeated.
var RetryWithoutKey = evctl.Rule{
	ID:       "lint/retry-without-key",
	Severity: evctl.Warning,
	Doc: `Code retries something that is not idempotent: a request without an idempotency key, or an insert followed by a step that can fail.

An attempt that looks failed may have succeeded, if the response was lost or timed out. The next attempt then charges a
second time. Likewise, if the retried code inserts a row and then publishes, a failed publish makes the next attempt
insert the row again, or fail permanently on the duplicate.

Retry only the step that failed. Send the same idempotency key on every attempt. Make writes idempotent
(` + "`ON CONFLICT DO NOTHING`" + `), or put them in one transaction with the step that can fail.

A client that retries counts as a retry: resty or req with a retry count, and retryablehttp, also through its
` + "`StandardClient`" + `. Resty 3 retries a POST only after ` + "`SetRetryAllowNonIdempotent(true)`" + `. Lint does not read a
client's retry conditions.

The automatic retries of net/http are also reported, with low confidence. It resends a request that has an
` + "`Idempotency-Key`" + ` header and a replayable body when a reused connection breaks. If only one layer may retry, set
` + "`req.GetBody = nil`" + `.`,
}

func checkRetryWithoutKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	reusesConnections := !slices.ContainsFunc(p.Funcs, disablesKeepAlives)
	origins := newKeyOrigins(p)
	clients := keys.FindRetryingClients(p)
	emit := func(finding evctl.Finding, e *link.Effect, remedy string, confidence link.Confidence) {
		finding.Path, finding.Remedy = e.Sink, remedy
		report(finding, confidence)
	}
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		resent := resentByClient(origins, clients, f)
		for _, s := range f.Sites {
			if e, laterStep := harmfulRetry(origins, s); e != nil {
				emit(retryFinding(e, laterStep), e, "send the same idempotency key on each attempt, or retry only the step that failed", e.Confidence)
			} else if e := resent[s]; e != nil {
				emit(codefacts.Extended(retryFinding(e, nil)), e, "send an idempotency key, or use a client that does not retry", e.Confidence)
			}
		}
		if send := resentByTransport(p, f); send != nil && reusesConnections {
			finding := RetryWithoutKey.At(send.Site.Pos, "%s sends a request with an idempotency key (%s), which net/http retries automatically when a connection breaks", f.Name, send.Sink)
			emit(f.About(finding, send), send, "set req.GetBody = nil if only one layer may retry", link.Low)
		}
	}
}

// resentByClient returns the calls by which a function sends a request without a key through a client that retries.
func resentByClient(origins keyOrigins, clients *keys.RetryingClients, f *link.Func) map[*link.Site]*link.Effect {
	if clients == nil || f.Generated {
		return nil
	}
	calls := map[*link.Site]*link.Effect{}
	for _, e := range requestsOf(origins.Program, f) {
		if slices.ContainsFunc(sendsOf(e), clients.Sends) && lacksKey(origins.originsOf(e)) {
			if e.Kind == catalog.Request {
				e = sendOf(f, e)
			}
			calls[e.Site] = e
		}
	}
	return calls
}

// retryFinding reports a retried request or, with a later step, a retried insert.
func retryFinding(e, laterStep *link.Effect) evctl.Finding {
	f, at := e.Site.In, e.Site.Pos
	if laterStep == nil {
		return f.About(RetryWithoutKey.At(at, "%s retries a call that changes state in another system (%s) without an idempotency key", f.Name, e.Sink), e)
	}
	finding := RetryWithoutKey.At(at, "%s retries an insert into %s (%s) together with a later step that can fail (%s), so the insert can run twice",
		f.Name, e.Object(), e.Sink, laterStep.Sink)
	return f.About(finding, e, laterStep)
}

// harmfulRetry returns the effect that a call site must not retry: a request without a key,
// or an insert together with the later step whose failure repeats it.
func harmfulRetry(origins keyOrigins, s *link.Site) (retried, laterStep *link.Effect) {
	p := origins.Program
	for _, e := range s.Effects {
		if !isRetriedAtSite(e) || isDeduplicatedInCallee(origins.tracer, e) {
			continue
		}
		needsKey := changesOtherSystem(p, e) && !needsNoKey(p, e)
		if needsKey && lacksKey(origins.originsOf(e)) {
			return e, nil
		}
		if step := stepAfterInsert(e); step != nil && !hasKeyInChain(p, e) {
			return e, step
		}
	}
	return nil, nil
}

// isRetriedAtSite reports whether an effect's own call site causes its retry: the site passes a function
// to a retry helper, calls a client that retries, or is in a loop that ends on success.
func isRetriedAtSite(e *link.Effect) bool {
	s := e.Site
	if isInCallback(e) {
		retriesArgument := func(t link.Target) bool { return t.Retry && t.Arg == e.Arg }
		hasInnerRetry := e.Next.Retried // the callback retries the effect itself, so the inner site is judged instead
		return !hasInnerRetry && slices.ContainsFunc(s.Targets, retriesArgument)
	}
	clientRetries := isDirectCall(e) && s.Notes[note.Retry] == "true"
	if clientRetries || inRetryLoop(s) {
		return true
	}
	return s.InLoop && loopsUntilSuccess(s.In.Body, s.Index)
}

// isDeduplicatedInCallee reports whether a callee in an effect's call chain remembers its work.
func isDeduplicatedInCallee(tracer *keys.Tracer, e *link.Effect) bool {
	for inner := e.Next; inner != nil; inner = inner.Next {
		if isDeduplicated(tracer, inner) {
			return true
		}
	}
	return false
}

// loopsUntilSuccess reports whether some steps have a loop that returns when the call at a site succeeds,
// and goes on when the call fails.
//
//	for { if err := send(); err == nil { return nil } }
func loopsUntilSuccess(steps []effects.Step, site int) bool {
	isSuccessExit := func(step effects.Step) bool { return step.Op == effects.Branch && exitsOnSuccess(step.Arms, site) }
	isLoopWithExit := func(step effects.Step) bool {
		return step.Op == effects.Loop && hasStepAtAnyDepth(step.Steps, isSuccessExit)
	}
	return hasStepAtAnyDepth(steps, isLoopWithExit)
}

// hasStepAtAnyDepth reports whether one of some steps matches, or a step in their bodies and arms does.
func hasStepAtAnyDepth(steps []effects.Step, matches func(effects.Step) bool) bool {
	for _, step := range steps {
		if matches(step) {
			return true
		}
		if hasStepAtAnyDepth(step.Steps, matches) {
			return true
		}
		for _, arm := range step.Arms {
			if hasStepAtAnyDepth(arm.Steps, matches) {
				return true
			}
		}
	}
	return false
}

// exitsOnSuccess reports whether one arm of a branch returns if nothing has failed,
// and another arm goes on after the call at a site has failed.
func exitsOnSuccess(arms []effects.Arm, site int) bool {
	exits := func(arm effects.Arm) bool { return !arm.Error && endsWith(arm.Steps, effects.Exit) }
	goesOn := func(arm effects.Arm) bool {
		return arm.Error && !endsWith(arm.Steps, effects.Exit) && slices.Contains(arm.Failed, site)
	}
	return slices.ContainsFunc(arms, exits) && slices.ContainsFunc(arms, goesOn)
}

// hasKeyInChain reports whether a function in the call chain of an insert sets an idempotency key, or has
// a parameter with a field for one. Unlike the key of a request, this key is not traced to the call.
func hasKeyInChain(p *link.Program, insert *link.Effect) bool {
	chain := append(insert.Through(), insert.Site.In)
	return slices.ContainsFunc(chain, func(f *link.Func) bool { return setsKey(p, f) || p.CarriesKey(f) })
}

// changesOtherSystem reports whether an effect sends a request that changes state.
// The request may be built outside the retry.
func changesOtherSystem(p *link.Program, e *link.Effect) bool {
	switch e.Kind {
	case catalog.Request:
		return changesState(p, e) && leadsTo(e.Site, catalog.Send)
	case catalog.Send:
		builder := producerOf(e.Site.In, p.Role(e, catalog.Req)) // for client.Do(req), the call that returned req
		return builder != nil && slices.ContainsFunc(builder.Effects, func(request *link.Effect) bool {
			return request.Kind == catalog.Request && changesState(p, request) && !needsNoKey(p, request)
		})
	case catalog.Mutate:
		return sdkCallChangesState(p, e)
	case catalog.RPC:
		return movesMoney(procedure(p, e))
	}
	return false
}

// stepAfterInsert returns a write, publish or request that follows a committed insert in a callee, or nil.
// If that later step fails, the retry repeats the insert. The search goes from caller to callee, and stops
// at an open transaction, because a failure inside the transaction rolls the insert back.
func stepAfterInsert(insert *link.Effect) *link.Effect {
	if !insert.IsWrite() || !addsDuplicate(insert) {
		return nil
	}
	for e := insert.Next; e != nil && !inTx(e.Site); e = e.Next {
		for step := range effectsAt(sitesAfter(e.Site)) {
			mayFail := step.IsWrite() || isKind(step, catalog.Publish, catalog.Mutate)
			if mayFail && link.Together(e, step) && mayFollow(step.Site, e.Site) {
				return step
			}
		}
	}
	return nil
}

// resentByTransport returns the send of a request that net/http repeats when a connection breaks, or nil.
// It does so for a request with Request.GetBody and an Idempotency-Key header.
// The effect SendOnce means that the function turns this off, as with req.GetBody = nil.
func resentByTransport(p *link.Program, f *link.Func) *link.Effect {
	if !slices.ContainsFunc(f.Sites, setsKeyHeader) || f.Has(catalog.SendOnce) {
		return nil
	}
	for e := range effectsAt(f.Sites) {
		setsGetBody := isOneOf(e.Site.Func, "net/http.NewRequest", "net/http.NewRequestWithContext")
		if setsGetBody && e.Kind == catalog.Request && changesState(p, e) {
			return sendOf(f, e)
		}
	}
	return nil
}

func setsKeyHeader(s *link.Site) bool {
	header := http.CanonicalHeaderKey(s.Roles[catalog.Key].Text)
	return isCataloguedAs(s, catalog.SetKey) && isOneOf(header, "Idempotency-Key", "X-Idempotency-Key")
}

// disablesKeepAlives reports whether a function sets up a transport that uses no connection twice.
func disablesKeepAlives(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return isCataloguedAs(s, catalog.SendOnce) && s.Roles[catalog.Key].Text == "DisableKeepAlives"
	})
}
