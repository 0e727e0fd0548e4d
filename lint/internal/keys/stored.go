package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file finds out whether a fresh key is stored before it is sent:
//
//	key := uuid.NewString()
//	save(order.ID, key)
//	charge(order, key)
//
// A list of writes reuses the type [origins]. In such a list, Kind is the certainty of the write (see below),
// generator identifies the written value, and writtenBy is the call that writes it.

// The certainties of a write. An uncertain write passes its Kind on to the key that it stores.
const (
	certainWrite  = Stable   // the value is written on every path, and committed
	unknownWrite  = Unknown  // the value goes to an interface without a known implementation
	doubtfulWrite = Doubtful // any other write
)

// A txScope says which open transactions leave a write uncommitted.
type txScope int

const (
	ownTxOnly      txScope = iota // only a transaction of the writing function, because its caller is judged separately
	ownOrCallersTx                // also a transaction that a caller holds
)

// returnOf returns the position that stands for the return of a frame's function, in the place of a call.
func returnOf(f *trace.Frame) trace.Ref { return trace.Ref{Frame: f} }

func isReturn(at trace.Ref) bool { return at.Node == 0 }

// atCall updates the fresh origins of a value that reaches a call: an earlier call
// may have stored them, or they may outlast the retries of the call.
func (q *query) atCall(call trace.Ref, values origins) origins {
	if q.ignoresStores || !values.has(Fresh) {
		return values
	}
	stored := q.sideQuery().storedBefore(call, ownOrCallersTx)
	return values.update(func(o *Origin) {
		if o.Kind == Fresh {
			o.applyStores(stored)
		}
		stillFresh := o.Kind == Fresh // applyStores may have changed the kind
		if stillFresh && outlastsRetries(o.generator, call) {
			o.Spans = true
		}
	})
}

// applyStores changes a fresh origin according to the most certain of its stores, if it has any.
func (o *Origin) applyStores(stored origins) {
	for _, certainty := range []Kind{certainWrite, doubtfulWrite, unknownWrite} {
		store, ok := stored.find(certainty, o.generator)
		if !ok {
			continue
		}
		o.Kind = certainty
		if certainty == certainWrite {
			o.Kind = justStored // conclude makes the key Stable if a repeat looks it up
		}
		o.Text += store.Text
		for _, write := range stored.ofKind(certainWrite) {
			if write.generator == o.generator {
				o.writes = append(slices.Clip(o.writes), write.writtenBy)
			}
		}
		return
	}
}

// outlastsRetries reports whether a call is retried, and a value is generated outside of the retry.
func outlastsRetries(generator, call trace.Ref) bool {
	s := call.Site()
	if s == nil {
		return false
	}
	retried := s.Notes[note.RetryLoop] != "" || s.Notes[note.Retry] != "" || s.In.Retried
	if !retried {
		return false
	}
	generated := generator.Within(call.Frame)
	if outsideFunction := generated == 0; outsideFunction {
		return true
	}
	lessDeeplyNested := call.To(generated).Def().Depth < call.Def().Depth
	return lessDeeplyNested
}

const onSomePaths = ", stored on some paths only"

// storedBefore returns the fresh values that a frame writes before end, which is a call or the frame's return.
// The kind of each is the certainty of the write.
func (q *query) storedBefore(end trace.Ref, scope txScope) (out origins) {
	for node := range end.Frame.Graph {
		if !isReturn(end) && node >= end.Node {
			break
		}
		if write := end.To(node); write.Site() != nil {
			out = out.union(q.storedBy(write, end, scope))
		}
	}
	return out
}

// storedBy returns the fresh values that one call writes before end. The kind of each is the certainty of the write.
func (q *query) storedBy(write, end trace.Ref, scope txScope) origins {
	written := q.written(write)
	if len(written) == 0 {
		return nil
	}
	run := runningSite(write, end)
	if run == nil { // the write stands in a function literal, and it is not known when the literal runs
		return doubtWrites(written, onSomePaths, everyWrite)
	}
	if runsAfter(run, end) {
		return nil
	}
	inCallersTx := scope == ownOrCallersTx && run.In.InTx
	inTx := run.InTx || inCallersTx
	uncommitted := inTx && !commitsBetween(write, end)
	if uncommitted && sharesTx(run, end.Site()) {
		return nil // a rollback would lose the value
	}
	// Some path from the generation of the value to end may bypass the write, as with if ok { save(key) }.
	mayBeSkipped := func(o Origin) bool {
		generated := o.generator.Within(end.Frame)
		return !end.Frame.Graph.Between(generated, write.Node, end.Node)
	}
	written = doubtWrites(written, onSomePaths, mayBeSkipped)
	if uncommitted {
		return doubtWrites(written, ", stored in a transaction that may not have committed", everyWrite)
	}
	return written
}

func everyWrite(Origin) bool { return true }

// doubtWrites makes each certain write that passes a test doubtful, and sets its text to the reason.
func doubtWrites(writes origins, reason string, test func(Origin) bool) origins {
	return writes.update(func(o *Origin) {
		if o.Kind == certainWrite && test(*o) {
			o.Kind, o.Text = doubtfulWrite, reason
		}
	})
}

// written returns the fresh values that one call writes. The kind of each is the certainty of the write.
func (q *query) written(call trace.Ref) origins {
	s := call.Site()
	callees := q.Callees(call)
	firstStore := slices.IndexFunc(s.Effects, stores)
	writesToStore := firstStore >= 0
	kind, text := certainWrite, ", stored before the call"
	callsUnknownImplementation := s.Iface != nil && len(s.Targets) == 0 && len(s.Effects) == 0
	switch {
	case callsUnknownImplementation:
		kind, text = unknownWrite, ", which "+call.Def().Text+" may store"
	case !writesToStore:
		return nil
	case len(callees) > 0:
		return q.writtenByCallees(callees)
	case s.Effects[firstStore].Ignore: // as with ON CONFLICT DO NOTHING
		kind, text = doubtfulWrite, ", stored by a statement that tolerates an earlier row with another key"
	}
	fresh := q.operands(whole(call)).ofKind(Fresh)
	return fresh.update(func(o *Origin) { o.Kind, o.Text, o.writtenBy = kind, text, call })
}

// writtenByCallees returns the fresh values that the callees of one call write. A write is certain only if all callees make it.
func (q *query) writtenByCallees(callees []*trace.Frame) origins {
	var byAnyCallee origins
	var byCallee []origins
	for _, callee := range callees {
		stored := q.storedBefore(returnOf(callee), ownTxOnly)
		byCallee = append(byCallee, stored)
		byAnyCallee = byAnyCallee.union(stored)
	}
	return doubtWrites(byAnyCallee, onSomePaths, func(o Origin) bool {
		return slices.ContainsFunc(byCallee, func(stored origins) bool {
			_, ok := stored.find(certainWrite, o.generator)
			return !ok
		})
	})
}

// Stores reports whether the function of a site writes the random value that the site
// generates, before it next sends anything.
func (t *Tracer) Stores(generator *link.Site) bool {
	funcKey := generator.In.Key
	f := t.Frame(trace.Frame{Declaration: t.Declaration(funcKey), Key: funcKey})
	end := returnOf(f) // unless a later call sends something
	for _, s := range generator.In.Sites[generator.Index+1:] {
		onlySends := slices.ContainsFunc(s.Effects, sends) && !slices.ContainsFunc(s.Effects, stores)
		if onlySends {
			end.Node = f.Calls[s]
			break
		}
	}
	stored := t.newQuery().storedBefore(end, ownOrCallersTx)
	return slices.ContainsFunc(stored, func(o Origin) bool { return o.Kind != unknownWrite && o.MadeAt(generator.Pos) })
}
