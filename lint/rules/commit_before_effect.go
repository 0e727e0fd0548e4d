package rules

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/relay"
	"github.com/evctl/evctl/lint/link"
)

// CommitBeforeEffect is a message that is acknowledged before it is dealt with.
var CommitBeforeEffect = evctl.Rule{
	ID:       "lint/commit-before-effect",
	Severity: evctl.Error,
	Doc: `A consumer acknowledges a message, or commits its offset, before processing it.

If the process stops in between, or processing fails, the broker does not redeliver the message and it is silently lost.
Some clients commit automatically when they return a message; kafka-go's ` + "`ReadMessage`" + ` does so in a consumer group.

The rule also applies when the work is passed to a goroutine or a channel and the consumer does not wait for it to finish.
A broadcast over Redis Pub/Sub that follows the work and the acknowledgement is not reported.

Process the message first and acknowledge it afterwards, so that a failure causes a redelivery. Make the processing
idempotent.`,
}

func checkCommitBeforeEffect(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	for _, f := range p.Funcs {
		ack, effect := ackFirst(f)
		how := "before processing it"
		if ack == nil {
			ack, effect = ackMeanwhile(f)
			how = "while it may still be processed asynchronously"
		}
		if ack == nil {
			continue
		}
		finding := f.About(CommitBeforeEffect.At(ack.Site.Pos, "%s acknowledges the message (%s) %s (%s)", f.Name, ack.Sink, how, effect.Sink), ack, effect)
		finding.Path = ack.Sink
		finding.Remedy = "acknowledge the message after processing has finished"
		report(finding, min(ack.Confidence, effect.Confidence))
	}
}

// ackFirst returns an acknowledgement and an effect that follows it. What
// follows may also be a read, if nothing was done before: it is the first step
// of dealing with the message, and may fail.
func ackFirst(f *link.Func) (ack, effect *link.Effect) {
	for _, s := range f.Sites {
		acks := slices.IndexFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Ack && e.Arg < 0 && relay.Inline(e) })
		if acks < 0 || keys.Lasting(s) != nil || endsTurn(f.Body, s.Index) {
			continue
		}
		ack := s.Effects[acks]
		idle := !slices.ContainsFunc(f.Sites[:s.Index], func(before *link.Site) bool { return keys.Lasting(before) != nil || has(before, catalog.Read) })
		for _, later := range f.Sites[s.Index+1:] {
			e := keys.Lasting(later)
			if !idle && e != nil && isBroadcast(e) { // tells listeners of work that is done
				e = nil
				if i := slices.IndexFunc(later.Effects, func(o *link.Effect) bool { return keys.Lasts(o) && !isBroadcast(o) }); i >= 0 {
					e = later.Effects[i]
				}
			}
			if e == nil && idle && ack.Next == nil {
				e = readEffect(later)
			}
			if e != nil && link.Together(ack, e) && later.Turn.Has(s.Index) && (relay.SameGoroutine(s, later) || relay.Starts(s, later)) {
				return ack, e
			}
		}
	}
	return nil, nil
}

// ackMeanwhile returns an acknowledgement, and what was begun before it and not
// waited for: a goroutine that has an effect, or the message sent on a channel.
func ackMeanwhile(f *link.Func) (ack, effect *link.Effect) {
	for _, s := range f.Sites {
		acks := slices.IndexFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Ack && e.Arg < 0 && relay.Inline(e) })
		worksNow := func(before *link.Site) bool {
			return before.How == s.How && relay.SameGoroutine(before, s) && keys.Lasting(before) != nil
		}
		if acks < 0 || keys.Lasting(s) != nil || slices.ContainsFunc(f.Sites[:s.Index], worksNow) {
			continue
		}
		for _, begun := range f.Sites[:s.Index] {
			if e := begins(begun, s.Effects[acks]); e != nil && s.Turn.Has(begun.Index) && link.Together(s.Effects[acks], e) && !relay.Awaited(begun, s) {
				return s.Effects[acks], e
			}
		}
	}
	return nil, nil
}

// begins returns what a site leaves to another goroutine than that of the
// acknowledgement.
func begins(s *link.Site, ack *link.Effect) *link.Effect {
	if relay.Starts(ack.Site, s) {
		return keys.Lasting(s)
	}
	if !relay.SameGoroutine(ack.Site, s) {
		return nil
	}
	library := catalog.Entry{Func: ack.Func}.Package()
	for _, e := range s.Effects {
		if e.Kind == catalog.HandOff && relay.Inline(e) && isMessage(e.At().In, e.At().Roles[catalog.Value], library, 0) {
			return e
		}
	}
	return submits(s, library)
}

// submits returns the send by which a callee, such as a worker pool's Submit,
// queues the message that it is given without waiting for the result.
func submits(s *link.Site, library string) *link.Effect {
	for _, t := range s.Targets {
		if slices.ContainsFunc(t.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Await }) {
			continue
		}
		isGiven := func(v effects.Value) bool {
			return v.Kind == effects.Param && v.Of == "" && v.Index < len(s.Args) && isMessage(s.In, s.Args[v.Index], library, 0)
		}
		for _, e := range t.Effects {
			if v := e.Site.Roles[catalog.Value]; e.Kind == catalog.HandOff && t.Arg < 0 && (isGiven(v) || slices.ContainsFunc(v.Parts, isGiven)) {
				send := *e
				send.Site, send.Next = s, e
				return &send
			}
		}
	}
	return nil
}

// isMessage reports whether a value is, or wraps, a message of a library: one that
// was fetched, its body, or a parameter of a handler or of a literal.
func isMessage(f *link.Func, v effects.Value, library string, depth int) bool {
	switch {
	case depth > 4:
		return false
	case v.Kind == effects.Param:
		return f.Consumer || f.Outer != ""
	case v.Base != nil: // a field of it
		return isMessage(f, *v.Base, library, depth+1)
	case v.Kind == effects.Field: // in a wrapper, only the name of the field is kept
		name := v.Text[strings.LastIndexByte(v.Text, '.')+1:]
		return strings.HasPrefix(v.Text, library+".") && slices.Contains([]string{"Value", "Body", "Data", "Payload"}, name)
	case v.Kind == effects.Result && v.Of == "" && v.Index < len(f.Sites):
		s := f.Sites[v.Index]
		if s.Site.Has(catalog.Fetch) || isMessage(f, s.Recv, library, depth+1) {
			return true
		}
		if v.Type != "" && len(s.Effects) == 0 { // a constructor or a decoder
			v.Parts = s.Args
		}
	}
	return slices.ContainsFunc(v.Parts, func(part effects.Value) bool { return isMessage(f, part, library, depth+1) })
}

// endsTurn reports whether a site stands on a way that ends in the next turn of
// a loop: what comes behind the loop is about other messages.
func endsTurn(steps []effects.Step, site int) bool {
	ends := len(steps) > 0 && steps[len(steps)-1].Op == effects.Leave
	return slices.ContainsFunc(steps, func(step effects.Step) bool {
		return ends && step.Op == effects.Do && step.Site == site || endsTurn(step.Steps, site) ||
			slices.ContainsFunc(step.Arms, func(arm effects.Arm) bool { return endsTurn(arm.Steps, site) })
	})
}

func readEffect(s *link.Site) *link.Effect {
	if i := slices.IndexFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Read }); i >= 0 {
		return s.Effects[i]
	}
	return nil
}
