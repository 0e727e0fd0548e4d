package link

import "github.com/evctl/evctl/lint/effects"

// A pairFinder judges the publishes of each function, callees first, and collects the results.
// It marks each judged publish, so that the callers do not report the same pair again.
//
// A pair is a write and a publish that one function makes. There are two marks:
//   - Effect.Told settles a publish: it is reported, or a relay or an outbox row explains it.
//   - Effect.paired marks the write and the publish of a reported pair.
//
// A caller skips a publish that is only settled. If the publish is also paired,
// the caller judges it again, but only against the writes that are not paired yet.
type pairFinder struct {
	meets    []Meet          // the unsafe pairs
	verdicts []verdict       // the verdicts on the safe and the undecided pairs
	drained  map[string]bool // the tables from which a relay takes rows
}

// judge judges the publishes of a function whose callees have been judged.
func (pf *pairFinder) judge(f *Func) {
	publishes := f.publishes()
	if f.Library || len(publishes) == 0 {
		return
	}
	drained := f.drainedTables(publishes)
	drainsOutbox := len(drained) > 0
	for _, table := range drained {
		pf.drained[table] = true
	}
	relay := f.isRelay()
	var paired []*Effect
	for _, publish := range publishes {
		if publish.isSettled() {
			paired = append(paired, pf.judgeAgain(f, publish, relay)...)
			continue
		}
		p := newPairing(f, publish, relay || publish.relayLike)
		paired = append(paired, pf.judgeFirst(p, drainsOutbox)...)
	}
	// The marks are set last, because the loop above reads a mark as "a callee has reported the effect".
	for _, e := range paired {
		e.paired = true
	}
}

// newPairing returns the pairing for a publish. Relay means that the function is already classified as a relay.
func newPairing(f *Func, publish *Effect, relay bool) pairing {
	return pairing{
		in:        f,
		publish:   publish,
		outboxRow: f.outboxRowBefore(publish),
		relay:     relay || f.savesCursor(publish),
	}
}

// judgeFirst judges a publish that no callee has settled, and returns the effects that are to be marked as paired.
// Drains means that the function takes rows from an outbox, while p.relay means only that it seems to be a relay.
func (pf *pairFinder) judgeFirst(p pairing, drains bool) []*Effect {
	publish := p.publish
	v := p.judge()
	publish.relayLike = p.relay
	if p.in.Dependency { // the publish stays open for the writes of the callers, unless it belongs to a relay
		publish.pairedInDependency = v.grade >= undecided && v.write != nil
		publish.Told = p.relay && drains
		return nil
	}
	pf.record(p, v) // reads the callee's mark pairedInGenerated, which markForCallers overwrites
	if callersPairAgain := p.markForCallers(v, drains); !callersPairAgain {
		return nil
	}
	return append(p.unsafeWrites(), publish)
}

// markForCallers marks a publish of the repository by its recorded verdict, with drains as for judgeFirst.
// It reports whether the callers must pair the publish again, with their own writes.
func (p pairing) markForCallers(v verdict, drains bool) (pairAgain bool) {
	f, publish := p.in, p.publish
	publish.pairedInDependency = false // the recorded verdict covers the dependency's write, so callers must not repeat it
	publish.pairedInGenerated = f.Generated && v.grade == unsafe && v.write != nil

	// An unsafe pair in generated code stays open, so that the handwritten caller reports it.
	reportedUnsafe := v.grade == unsafe && !publish.pairedInGenerated
	reportedPossible := v.grade == undecided && publish.MayPublish()
	reported := reportedUnsafe || reportedPossible
	settledAsRelay := p.relay && (v.grade >= safe || drains)
	hasOutboxRow := p.outboxRow != nil
	publish.Told = reported || settledAsRelay || hasOutboxRow
	// The callers need not pair a publish again if an outbox row or a relay accounts for it.
	return reported && !hasOutboxRow && !p.relay
}

// record stores the first verdict on a publish. An unsafe verdict becomes a Meet, and the others later become answers.
func (pf *pairFinder) record(p pairing, v verdict) {
	publish := p.publish
	switch {
	case v.grade == unrelated: // there is no pair to record
	case v.grade != unsafe:
		pf.verdicts = append(pf.verdicts, v)
	case p.in.Generated && publish.pairedInGenerated: // a generated callee has recorded the Meet already
	default:
		inTx := publish.Site.InTx || publish.InTx
		isQueued := publish.How == effects.Later // a queued task runs after the commit
		pf.meets = append(pf.meets, Meet{
			Func: p.in, Write: v.write, Publish: publish,
			InTx:          inTx && !isQueued,
			fromGenerated: publish.pairedInGenerated,
		})
	}
}

// judgeAgain pairs a publish that a callee has reported with the further writes of the caller f.
// It returns the unsafe writes.
func (pf *pairFinder) judgeAgain(f *Func, publish *Effect, relay bool) []*Effect {
	if !publish.paired || f.Dependency {
		return nil
	}
	p := newPairing(f, publish, relay)
	v := p.complete(p.worstWrite())
	switch v.grade { // a harmless verdict gets no answer here: the callee has reported the publish
	case unsafe:
		pf.meets = append(pf.meets, Meet{Func: f, Write: v.write, Publish: publish, again: true})
	case undecided:
		pf.verdicts = append(pf.verdicts, v)
	}
	return p.unsafeWrites()
}
