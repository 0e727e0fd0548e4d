package payload

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// states returns the literals and assignments that set a field with one of some roles.
func (c *collector) states(roles ...string) (out []trace.Ref) {
	seen := map[trace.Ref]bool{}
	for _, part := range c.with(roles...) {
		isScanned := part.In(0).Def().Op == lineage.After && part.In(0).In(0).Def().Role == part.Def().Role
		if part.Def().Op != lineage.Part || isScanned {
			continue
		}
		for _, user := range part.Frame.Users(part.Node) {
			if state := part.To(user); !seen[state] {
				seen[state], out = true, append(out, state)
			}
		}
	}
	return out
}

// envelopes notes what each of evctl's envelopes holds when the code has finished filling it.
func (c *collector) envelopes() {
	states := c.states(gotype.EventType, gotype.Version, gotype.Payload)
	c.restamps = slices.ContainsFunc(states, restamps)
	for _, state := range states {
		c.search(func(q query) trace.Value { return q.produced(state) })
	}
}

// restamps reports whether a state sets the version of an envelope that its function did not make.
func restamps(state trace.Ref) bool {
	if state.Def().Op != lineage.Update || state.In(1).Def().Role != gotype.Version {
		return false
	}
	for state.Def().Op == lineage.Update {
		state = state.In(0)
	}
	return state.Def().Op != lineage.Zero && !state.Def().Is(lineage.Record)
}

func fillsEnvelope(r trace.Ref) bool {
	role := r.In(1).Def().Role
	return r.Def().Op == lineage.Update && (role == gotype.EventType || role == gotype.Version || role == gotype.Payload)
}

// isDraft reports whether a state of an envelope is changed again before any use.
func (q query) isDraft(state trace.Ref) bool {
	w := q.walk
	w.Stop = func(v trace.Value) bool { return fillsEnvelope(v.Ref) || len(v.Path) > 0 }
	uses := w.Uses(whole(state))
	uses = slices.DeleteFunc(uses, func(u trace.Use) bool { return u.Def().Op == lineage.Field && u.Def().Role == "" })
	return len(uses) > 0 && !slices.ContainsFunc(uses, func(u trace.Use) bool { return !fillsEnvelope(u.Ref) || u.Operand > 0 })
}

// firstDraft returns where a function starts to fill the envelope that has a state.
func (q query) firstDraft(state trace.Ref) trace.Ref {
	for state.Def().Op == lineage.Update {
		before := state.In(0)
		for before.Def().Op == lineage.Update && !fillsEnvelope(before) {
			before = before.In(0)
		}
		isFilled := fillsEnvelope(before) || before.Def().Is(lineage.Record)
		if !isFilled || !q.isDraft(before) || len(before.Frame.Users(before.Node)) > 1 {
			break
		}
		state = before
	}
	return state
}

// produced notes what an envelope holds, unless a further caller must tell.
func (q query) produced(state trace.Ref) (waits trace.Value) {
	envelope := whole(state)
	bytes := q.content(roleOf(envelope, gotype.Payload))
	if bytes.Def().Op == lineage.Zero && bytes.Last().At.Frame == nil || q.isDraft(state) {
		return waits
	}
	found, body := codefacts.Payload{Unknown: "the payload does not come from one call of json.Marshal"}, bytes
	value, isJSON := encoded(bytes)
	if types := q.types(value); isJSON && types != nil {
		return q.each(types, func(q query) trace.Value { return q.produced(state) })
	}
	if isJSON {
		found, body = q.typed(value, false)
	}
	event, version, nameWaits := q.eventOf(envelope)
	if waits = firstOpen(body, nameWaits); waits.Open {
		if callerMayDecide := isJSON || body.Open || len(waits.Path) == 0; callerMayDecide {
			return waits
		}
		found.Chain = q.namers(envelope) // each of them would only repeat the finding
	}
	if event != "" {
		found.Events = []string{event}
	} else if isJSON {
		found.Unknown = "the event type is not a constant"
	}
	if !q.restamps {
		found.Version, _ = strconv.Atoi(version)
	}
	q.note(found, q.firstDraft(state))
	return trace.Value{}
}

// eventOf returns the constant event type and version of an envelope, unless a further caller must tell.
func (q query) eventOf(envelope trace.Value) (event, version string, waits trace.Value) {
	event, eventWaits := q.constant(roleOf(envelope, gotype.EventType))
	version, versionWaits := text(q.walk, roleOf(envelope, gotype.Version), 0)
	return event, version, firstOpen(eventWaits, versionWaits)
}

// namers returns the callers that pass on the event type or the version of an envelope.
func (q query) namers(envelope trace.Value) (names []string) {
	q.walk.Search(func(w trace.Walk) trace.Value {
		further := query{q.collector, w}
		names = append(names, further.callers()...)
		_, _, waits := further.eventOf(envelope)
		return waits
	})
	return slices.Compact(slices.Sorted(slices.Values(names)))
}
