package rules

import (
	"net/http"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// RetryWithoutKey is a retry around what does harm when it is done again.
var RetryWithoutKey = evctl.Rule{
	ID:       "lint/retry-without-key",
	Severity: evctl.Warning,
	Doc: `Code retries something that is not idempotent: a request without an idempotency key, or an insert followed by a step that can fail.

An attempt that looks failed may have succeeded, if the response was lost or timed out. The next attempt then charges a
second time. Likewise, if the retried code inserts a row and then publishes, a failed publish makes the next attempt
insert the row again, or fail permanently on the duplicate.

Retry only the step that failed. Send the same idempotency key on every attempt. Make writes idempotent
(` + "`ON CONFLICT DO NOTHING`" + `), or put them in one transaction with the step that can fail.

The automatic retries of net/http are also reported, with low confidence. It resends a request that has an
` + "`Idempotency-Key`" + ` header and a replayable body when a reused connection breaks. If only one layer may retry, set
` + "`req.GetBody = nil`" + `.`,
}

func checkRetryWithoutKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	once := slices.ContainsFunc(p.Funcs, keepsNoConnection)
	keys := newKeyOrigins(p)
	for _, f := range p.Funcs {
		if f.Library {
			continue
		}
		for _, s := range f.Sites {
			e, then := doneTwice(keys, s)
			if e == nil {
				continue
			}
			finding := f.About(RetryWithoutKey.At(s.Pos, "%s retries a call that changes state in another system (%s) without an idempotency key", f.Name, e.Sink), e)
			if then != nil {
				finding = f.About(RetryWithoutKey.At(s.Pos, "%s retries an insert into %s (%s) together with a later step that can fail (%s), so the insert can run twice", f.Name, e.Object(), e.Sink, then.Sink), e, then)
			}
			finding.Path = e.Sink
			finding.Remedy = "send the same idempotency key on each attempt, or retry only the step that failed"
			report(finding, e.Confidence)
		}
		if sent := sentTwice(p, f); sent != nil && !once {
			finding := f.About(RetryWithoutKey.At(sent.Site.Pos, "%s sends a request with an idempotency key (%s), which net/http retries automatically when a connection breaks", f.Name, sent.Sink), sent)
			finding.Path = sent.Sink
			finding.Remedy = "set req.GetBody = nil if only one layer may retry"
			report(finding, link.Low)
		}
	}
}

// guardedBelow reports whether a function on the way to an effect remembers what it has done.
func (k keyOrigins) guardedBelow(e *link.Effect) bool {
	return e.Next != nil && (guarded(k.tracer, e.Next) || k.guardedBelow(e.Next))
}

// doneTwice returns what a site runs again and must not: a request, or a row
// that is added before what may fail, which is then returned as well.
func doneTwice(keys keyOrigins, s *link.Site) (e, then *link.Effect) {
	p := keys.Program
	for _, e := range s.Effects {
		if !repeats(s, e) || keys.guardedBelow(e) {
			continue
		}
		if changesUnkeyed(p, s, e) && !takesNoKey(p, e) && lacksKey(keys.of(e)) {
			return e, nil
		}
		if then := cutOff(e); then != nil && !carriesKey(p, s, e) {
			return e, then
		}
	}
	return nil, nil
}

// repeats reports whether it is the site that has an effect run again: it hands
// a function to one that retries, stands in a loop that ends on success, or
// calls a client that retries.
func repeats(s *link.Site, e *link.Effect) bool {
	if e.Arg >= 0 {
		return !e.Next.Retried && slices.ContainsFunc(s.Targets, func(t link.Target) bool { return t.Retry && t.Arg == e.Arg })
	}
	return e.Next == nil && s.Notes["retry"] == "true" || s.Notes[note.RetryLoop] != "" || s.InLoop && untilSuccess(s.In.Body, s.Index, false)
}

// untilSuccess reports whether a site stands in a loop that its success ends
// and its failure does not.
func untilSuccess(steps []effects.Step, site int, inLoop bool) bool {
	for _, step := range steps {
		if inLoop && step.Op == effects.Branch && endsOnSuccess(step.Arms, site) {
			return true
		}
		if untilSuccess(step.Steps, site, inLoop || step.Op == effects.Loop) {
			return true
		}
		for _, arm := range step.Arms {
			if untilSuccess(arm.Steps, site, inLoop) {
				return true
			}
		}
	}
	return false
}

func endsOnSuccess(arms []effects.Arm, site int) bool {
	leaves, stays := false, false
	for _, arm := range arms {
		exits := len(arm.Steps) > 0 && arm.Steps[len(arm.Steps)-1].Op == effects.Exit
		leaves = leaves || !arm.Error && exits
		stays = stays || arm.Error && !exits && slices.Contains(arm.Failed, site)
	}
	return leaves && stays
}

// carriesKey reports whether a retried insert has a key at hand.
func carriesKey(p *link.Program, s *link.Site, e *link.Effect) bool {
	return slices.ContainsFunc(append(e.Through(), s.In), func(f *link.Func) bool { return setsKey(p, f) || p.CarriesKey(f) })
}

// changesUnkeyed reports whether a retried effect is a request that changes
// something in another system, made or only sent by what is retried.
func changesUnkeyed(p *link.Program, s *link.Site, e *link.Effect) bool {
	switch e.Kind {
	case catalog.Request:
		return changes(p, e) && has(s, catalog.Send)
	case catalog.Send:
		req := p.Role(e, catalog.Req)
		if req.Kind != effects.Result || req.Of != "" || req.Index >= len(s.In.Sites) {
			return false
		}
		return slices.ContainsFunc(s.In.Sites[req.Index].Effects, func(made *link.Effect) bool {
			return made.Kind == catalog.Request && changes(p, made) && !takesNoKey(p, made)
		})
	case catalog.Mutate:
		return changesAsVendor(p, e)
	case catalog.RPC:
		return movesMoney(procedure(p, e))
	}
	return false
}

// cutOff returns what may fail after an effect that adds to the database for
// good, in the function where both come together.
func cutOff(e *link.Effect) *link.Effect {
	if !adds(e) || !e.IsWrite() || e.Ignore {
		return nil
	}
	for e = e.Next; e != nil; e = e.Next {
		if inTx(e.Site) {
			return nil
		}
		for _, later := range e.Site.In.Sites[e.Site.Index+1:] {
			for _, then := range later.Effects {
				if (then.IsWrite() || then.Kind == catalog.Publish || then.Kind == catalog.Mutate) && link.Together(e, then) && later.Before.Has(e.Site.Index) {
					return then
				}
			}
		}
	}
	return nil
}

// sentTwice returns what a function sends with a key, in a way that net/http
// repeats when a connection breaks: by Request.GetBody, and for these headers.
func sentTwice(p *link.Program, f *link.Func) *link.Effect {
	keyed := slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		header := http.CanonicalHeaderKey(s.Roles[catalog.Key].Text)
		return s.Site.Has(catalog.SetKey) && (header == "Idempotency-Key" || header == "X-Idempotency-Key")
	})
	if !keyed || f.Has(catalog.SendOnce) {
		return nil
	}
	for _, s := range f.Sites {
		if s.Func != "net/http.NewRequest" && s.Func != "net/http.NewRequestWithContext" {
			continue
		}
		for _, made := range s.Effects {
			if made.Kind == catalog.Request && changes(p, made) {
				return sendOf(f, made)
			}
		}
	}
	return nil
}

// keepsNoConnection reports whether a function sets up a transport that uses no
// connection twice.
func keepsNoConnection(f *link.Func) bool {
	return slices.ContainsFunc(f.Sites, func(s *link.Site) bool {
		return s.Site.Has(catalog.SendOnce) && s.Roles[catalog.Key].Text == "DisableKeepAlives"
	})
}
