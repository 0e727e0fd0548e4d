package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file treats an insert into a team's own outbox table like a publish call.
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// collectOutboxInserts records the events that are inserted into outbox tables.
func (c *collector) collectOutboxInserts(p *link.Program) {
	seen := map[trace.Ref]bool{}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		if f.Generated && !f.Dependency { // the insert is recorded at the call of the generated function
			continue
		}
		for _, site := range f.Sites {
			call, isInsert := c.outboxInsertAt(site)
			if isInsert && !seen[call] {
				seen[call] = true
				c.inEachContext(func(q query) trace.Value { return q.recordInsert(call, site) })
			}
		}
	}
}

// outboxTables returns the tables into which a program inserts events.
func outboxTables(p *link.Program) map[string]bool {
	tables := map[string]bool{}
	for _, f := range p.Funcs {
		for _, e := range f.Effects {
			if e.Table != "" && provenance.InsertsEvent(e) {
				tables[e.Table] = true
			}
		}
	}
	return tables
}

// outboxInsertAt returns the call of a site that inserts into an outbox. It skips a call
// that also publishes, because collectPublishCalls records that call.
func (c *collector) outboxInsertAt(site *link.Site) (call trace.Ref, ok bool) {
	isInsert := slices.ContainsFunc(site.Effects, provenance.InsertsEvent) || isModelInsert(site)
	if !isInsert {
		return trace.Ref{}, false
	}
	call, ok = c.CallAt(site)
	if !ok || hasKind(call, gotype.Publishes, gotype.Sends) {
		return trace.Ref{}, false
	}
	pkg := c.packageOf[call.Frame.Func.Key]
	hasShapes := pkg.Payloads != nil
	return call, hasShapes
}

// isModelInsert reports whether the generated model of an outbox row inserts itself, as in row.Insert(ctx, tx).
func isModelInsert(site *link.Site) bool {
	return slices.ContainsFunc(site.Targets, func(callee link.Target) bool {
		model, method, _ := strings.Cut(strings.ToLower(callee.Name), ".")
		isOwnModel := callee.Generated && !callee.Dependency
		inserts := strings.HasPrefix(method, "insert") || strings.HasPrefix(method, "upsert")
		return isOwnModel && inserts && strings.Contains(model, "outbox")
	})
}

// recordInsert records the event in an inserted row, unless the event depends on a further caller.
func (q query) recordInsert(call trace.Ref, site *link.Site) (pending trace.Value) {
	r := q.readRow(call, site)
	bodies := r.likelyBodies()               // the values of the row that may be the encoded event
	if len(bodies) == 0 && len(r.open) > 0 { // a caller may pass the body for one of the open columns
		return r.open[0].Value
	}
	if len(bodies) == 0 {
		withoutCallers := query{collector: q.collector, walk: q.collector.Walk} // reports at the insert itself, and not at a caller
		const obstacle = "no argument of the insert into the outbox comes from json.Marshal"
		withoutCallers.record(codefacts.Payload{Message: true, Unknown: obstacle}, call)
	}
	message := q.siteOfRow(call, r)
	for _, body := range bodies {
		message.body = body.Value
		if pending = q.recordMessage(message); pending.Open {
			return pending
		}
	}
	return resolved()
}

// maxNameLength is the length from which a constant is taken for SQL text rather than an event's name.
const maxNameLength = 80

// siteOfRow describes an insert as a publish site, still without a body. The site's topics are the values
// of the event type columns, and then of the topic columns. Any other short constant may name the event too.
func (q query) siteOfRow(call trace.Ref, r *row) messageSite {
	site := messageSite{node: call, names: r.literals, encodesJSON: r.hasSQL}
	cells := slices.Concat(r.others, r.open)
	for _, c := range cells {
		if c.column.isEventType() {
			site.topics = append(site.topics, c.Value)
		}
	}
	for _, c := range cells {
		if c.column.isEventType() { // added above
			continue
		}
		if c.column.isTopic() {
			site.topics = append(site.topics, c.Value)
			continue
		}
		name, _ := evaluate(q.walk, c.Value) // only the topics start a search of the callers
		if name != "" && len(name) < maxNameLength {
			site.names = append(site.names, name)
		}
	}
	return site
}
