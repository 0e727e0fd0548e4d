package link

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
)

// A classifier turns the catalogue's entry for a library call into effects. It refines each kind by
// the call's arguments and names: a query may be a read, and a write may go to an outbox or a cache.
type classifier struct {
	graph *callGraph
	redis *redisKeys
}

func newClassifier(graph *callGraph) *classifier {
	return &classifier{graph: graph, redis: indexRedisKeys(graph)}
}

// effectsOf returns the effects of a site that calls a catalogued function.
func (c *classifier) effectsOf(s *Site) []*Effect {
	var found []*Effect
	if cb, ok := s.cataloguedCallback(); ok {
		found = parameterCalls(cb.value, Effect{Arg: noArg, InTx: cb.inTx, Retried: cb.retried, Confidence: High})
	}
	_, hasTopic := s.Roles[catalog.Topic]
	if hasTopic && s.Has(catalog.RPC) {
		found = append(found, s.possiblePublish("a request through a broker may be a command"))
	}
	if s.Has(catalog.Publish) && isReply(c.graph, s) { // the possible publish replaces the catalogue's effects
		return append(found, s.possiblePublish(replyReason))
	}
	cataloguedKinds := s.Site.Effects
	for _, kind := range cataloguedKinds {
		if !isRequestInDependency(s, kind) {
			found = append(found, c.effectsOfKind(s, kind)...)
		}
	}
	return found
}

// possiblePublish returns the effect of a call to a broker that may not publish an event, for a reason.
func (s *Site) possiblePublish(reason string) *Effect {
	return &Effect{Kind: mayPublish, Sink: SinkName(s.Func), Func: reason, Arg: noArg, Confidence: High}
}

// effectsOfKind returns the effect for one kind of the catalogue's entry. A query may add a possible write.
func (c *classifier) effectsOfKind(s *Site, kind catalog.Effect) []*Effect {
	e := &Effect{
		Kind: kind, Sink: SinkName(s.Func), Func: s.Func, Arg: noArg, Confidence: High,
		Tx: s.In.handleOrigin(s.Roles[catalog.Tx]), described: s.Site,
	}
	var found []*Effect
	switch kind {
	case catalog.HandOff:
		e.Sink = "a send on a channel"
	case catalog.CacheWrite:
		c.redis.classify(s, e)
	case catalog.Query:
		q := sqlQuery{text: s.sqlText(), in: s.In, returnsRows: s.hasNote(noteRead)}
		if possibleWrite := q.classify(c.graph, e); possibleWrite != nil {
			found = append(found, possibleWrite)
		}
	case catalog.Publish:
		if usesOutboxPublisher(c.graph, s) {
			e.Kind = catalog.Outbox
		}
	}
	if e.Table == "" {
		e.Table, e.tableInferred = s.findTable()
	}
	if e.Table == "" && kind == catalog.Write {
		e.row = s.Roles[catalog.Value] // a caller may know its type
	}
	c.refineDestination(s, e)
	if s.hasGuessedEffects() {
		e.Confidence = Medium
	}
	return append(found, e)
}

// refineDestination recognises a publish to a phone, and a write to an outbox or a cache.
func (c *classifier) refineDestination(s *Site, e *Effect) {
	switch {
	case e.isPublish() && isSMS(c.graph, s.Roles[catalog.Message], s.In):
		e.Kind = sms
	case !e.IsWrite(): // the other cases apply only to writes
	case c.graph.decls.isOutboxTable(e.Table) || isWrittenByOutboxCode(s, e):
		e.setKindByName(catalog.Outbox)
	case isCacheWrite(s, e):
		e.setKindByName(catalog.CacheWrite)
	}
}

// isCacheWrite reports whether the table of a write, or the type of its method, is named for a cache.
func isCacheWrite(s *Site, e *Effect) bool {
	return isTableNamed(e.Table, "cache", "cached") || strings.HasSuffix(s.In.Recv, "Cache")
}
