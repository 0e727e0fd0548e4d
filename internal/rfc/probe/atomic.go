package probe

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The probe reads the new rows of the effect, the record, the inbox and the outbox in a loop. A row
// belongs to the operation if it holds the key, the {{ref}}, a fixture or the id in the response.
// The test passes if, in ten rounds, the rows have the same xmin, the record holds the response,
// and no snapshot shows a further transaction. It fails if one snapshot shows the effect without a
// write to the record or the inbox, or an event without a write to the effect. Anything else is
// undecided, including a compressed or encrypted response in the record.
//
// A later write that only clears the record's lease and updates its timestamps is no further
// transaction. A savepoint has its own xmin, so commit times are compared if the database tracks
// them. A state that ends between two reads in every round is missed. So is an event that a path
// without tables also writes.

const (
	unnamedRows = "no new row of %s holds the key, the {{ref}} or the id of the operation; put {{ref}} in a value that is stored there"
	otherIDs    = "%s and %s never showed the same transaction; if a savepoint is the cause, set track_commit_timestamp in the test database"
)

// oneTransaction (P-24, P-31) requires that the transaction of the effect also completes the record.
// A round can miss a short state, so a doubt of one round stands against the passes of the others.
func oneTransaction(t *trial) {
	o := t.target
	seen := map[string]Outcome{}
	recorded, doubt := false, ""
	for t.result.Rounds < t.Rounds && !t.decided() {
		t.result.Rounds++
		t.exchanges = nil
		h := t.observe(append(slices.Clone(o.Tables), o.Record))
		recorded, doubt = recorded || h.writes(o.Record), cmp.Or(doubt, h.recordDoubt(o))
		for _, table := range o.Tables {
			steps := h.steps(table)
			if len(steps) == 0 {
				continue
			}
			i := steps[0]
			outcome := Pass
			for _, row := range h.step(i, table) {
				outcome = worst(outcome, h.committedWith(i, row, o.Record))
			}
			if outcome == Fail && o.Topic == "" && o.accepts {
				t.inconclusive("%s is written after the 202; name the tables that the request itself writes", table)
			} else if outcome == Fail && !t.decided() {
				t.proof = true
				t.fail("a snapshot showed the effect in %s without a write to %s, so a crash between two transactions separates them", table, o.Record)
			} else if seen[table] != Pass {
				seen[table] = outcome
			}
		}
	}
	for _, table := range o.Tables {
		switch {
		case seen[table] == "":
			t.inconclusive(unnamedRows, table)
		case !recorded:
			t.inconclusive("no new row of %s holds the key or the id of the event", o.Record)
		case doubt != "":
			t.inconclusive("%s", doubt)
		case seen[table] != Pass:
			t.inconclusive(otherIDs, table, o.Record)
		}
	}
	t.pass("one transaction wrote %s and %s", strings.Join(o.Tables, ", "), o.Record)
}

// effectDoubt is not empty if several transactions wrote the effect. Any of them may only touch a row.
func (h history) effectDoubt(tables []string) string {
	if len(h.steps(tables...)) < 2 {
		return ""
	}
	return fmt.Sprintf("several transactions wrote %s, and the probe cannot tell which has the effect; name only tables that one transaction writes", strings.Join(tables, ", "))
}

// recordDoubt says why a write to the record in the transaction of the effect may not be the write that a duplicate goes by.
// A request may claim its key earlier, and the work behind a 202 may write the effect again.
func (h history) recordDoubt(o *target) string {
	effect, record := h.steps(o.Tables...), h.steps(o.Record)
	if o.Topic == "" && len(effect) > 0 && slices.Contains(record, effect[0]) {
		record = slices.DeleteFunc(record, func(i int) bool { return i > effect[0] && h.releasesLock(i, o.Record) })
	}
	switch {
	case len(effect) == 0 || len(record) == 0:
		return ""
	case len(effect) > 1 && (o.Topic != "" || !o.accepts):
		return h.effectDoubt(o.Tables)
	case record[len(record)-1] > effect[0]:
		return fmt.Sprintf("a transaction after the effect wrote %s again, so the record may not be complete when the effect commits", o.Record)
	case record[0] < effect[0] && o.Topic != "":
		return fmt.Sprintf("a snapshot showed the event in %s before its effect, so a crash between the two may lose the effect", o.Record)
	case o.Topic == "" && !slices.Contains(o.Tables, o.Record) && !h.completes(record[len(record)-1], o.Record):
		return fmt.Sprintf("the last write to %s shows no response in plain text, so the record may not be complete when the effect commits", o.Record)
	}
	return ""
}

// completes reports whether a state stores the response in the record: a row holds its id, and gains the id or the status.
// A claim may hold an id that was assigned in advance.
func (h history) completes(i int, record string) bool {
	var before answerParts
	for _, row := range ours(fresh(h[0], h[i-1], record)) {
		before = answerParts{before.id || row.holds.id, before.status || row.holds.status}
	}
	return slices.ContainsFunc(h.step(i, record), func(row Row) bool { return row.holds.id && (!before.id || row.holds.status && !before.status) })
}

// throughOutbox (P-25) requires that the transaction which inserts an event into an outbox is the only one that writes the effect.
func throughOutbox(t *trial) {
	o, outboxes := t.target, slices.Sorted(maps.Keys(t.Outboxes))
	events, doubt := map[string]Outcome{}, ""
	for t.result.Rounds < t.Rounds && !t.decided() {
		t.result.Rounds++
		t.exchanges = nil
		h := t.observe(slices.Concat(o.Tables, outboxes))
		doubt = cmp.Or(doubt, h.effectDoubt(o.Tables))
		for _, outbox := range outboxes {
			for _, event := range t.Outboxes[outbox] {
				switch outcome := h.stores(outbox, event, o.Tables); {
				case t.decided(), outcome == "":
				case outcome == Fail:
					events[event], t.proof = Fail, true
					t.fail("a snapshot showed %s enter %s without a write to %s, so a crash between two transactions loses the event or the effect", event, outbox, strings.Join(o.Tables, ", "))
				case events[event] != Pass:
					events[event] = outcome
				}
			}
		}
	}
	names := slices.Sorted(maps.Keys(events))
	if len(events) == 0 {
		t.decide(Skipped, "no declared event that names the operation was seen in the outbox")
	} else if doubt != "" {
		t.inconclusive("%s", doubt)
	}
	for _, event := range names {
		if events[event] == Pass && (doubt != "" || t.result.Outcome == Inconclusive) {
			events[event] = Inconclusive
		}
	}
	t.result.Events = events
	for _, event := range names {
		if events[event] != Pass {
			t.inconclusive(otherIDs, "the outbox row of "+event, "the effect")
		}
	}
	t.pass("the transaction of the effect wrote %s to the outbox", strings.Join(names, ", "))
}

// stores judges the insertions of an event type into an outbox, and returns "" if there are none.
// A relay that marks a row makes a new version of it, but no further row.
func (h history) stores(outbox, event string, effect []string) (outcome Outcome) {
	name := wholeValue(event)
	other := func(r Row) bool { return !name.MatchString(r.Text) }
	count := func(state []Row) int { return len(slices.DeleteFunc(ours(fresh(nil, state, outbox)), other)) }
	for i := 1; i < len(h); i++ {
		if count(h[i]) > count(h[i-1]) {
			for _, row := range slices.DeleteFunc(h.step(i, outbox), other) {
				outcome = worst(outcome, h.committedWith(i, row, effect...))
			}
		}
	}
	return outcome
}

func worst(a, b Outcome) Outcome {
	order := []Outcome{"", Pass, Inconclusive, Fail}
	return order[max(slices.Index(order, a), slices.Index(order, b))]
}

func needsTables(r *runner, o *target) (Outcome, string) {
	if len(o.Tables) == 0 {
		return Skipped, "needs the tables of the effect, in the contract's probe block"
	}
	return when(r.Watch == nil, Inconclusive, "needs the connection string of the database")
}

func needsRecord(r *runner, o *target) (Outcome, string) {
	switch {
	case o.BestEffort:
		return Skipped, "the operation is declared best-effort"
	case len(o.Tables) > 0 && o.Record == "":
		return Skipped, "needs the table that recognises a duplicate, in record.table or dedupe.table"
	case slices.Contains(o.Tables, o.Record) && r.Restart == nil: // a row has its own transaction, whatever recognises the duplicate
		return Inconclusive, "the effect is its own record, so the test needs a restart command"
	}
	return needsTables(r, o)
}

func needsOutbox(r *runner, o *target) (Outcome, string) {
	if len(r.Outboxes) == 0 {
		return Skipped, "needs a contract that publishes event types through an outbox"
	}
	return needsTables(r, o)
}
