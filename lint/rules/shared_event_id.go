package rules

// This file reports the ids of events, for KeyMintedPerAttempt and MissingIdempotencyKey.

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/link"
)

// An eventIDCheck holds the findings about the event ids of a program.
type eventIDCheck struct {
	*link.Program
	tracer   *keys.Tracer
	handlers map[*link.Func]bool
	findings []evctl.Finding
}

// reportEventIDs reports the findings of one rule.
func reportEventIDs(p *link.Program, rule evctl.Rule, report func(evctl.Finding, link.Confidence)) {
	for _, finding := range link.Shared(p, checkEventIDs).findings {
		if finding.Rule == rule.ID {
			report(finding, link.Medium)
		}
	}
}

func checkEventIDs(p *link.Program) *eventIDCheck {
	c := &eventIDCheck{Program: p, tracer: keys.NewTracer(p), handlers: loopHandlers(p)}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if f.Generated || f.Library || !c.tracer.LeadsToPublish(s) {
				continue
			}
			if repeat := c.repeatOf(s); repeat != keys.Once {
				c.checkRepeated(s, repeat)
			}
			if keys.Publishes(s) {
				c.checkConstant(s)
			}
		}
	}
	return c
}

// repeatOf returns the widest reason why a site may publish an event again.
func (c *eventIDCheck) repeatOf(s *link.Site) keys.Repeat {
	f := s.In
	deliversOnce := slices.ContainsFunc(f.Callers, func(call *link.Site) bool { return isCataloguedAs(call, catalog.Consume) && !mayRedeliver(call) })
	switch {
	case s.Relays():
		return keys.InRelay
	case c.handlers[f], f.Consumer && !deliversOnce, f.Has(catalog.Ack), handlesFetched(s):
		return keys.InConsumer
	case f.Retried && (!s.InLoop || inRetryLoop(s)):
		return keys.InRetry
	case inRetryLoop(s):
		return keys.InRetryLoop
	}
	return keys.Once
}

// handlesFetched reports whether a site runs for each message that its function has fetched.
func handlesFetched(s *link.Site) bool {
	loopsInCallee := slices.ContainsFunc(s.Effects, func(e *link.Effect) bool { return e.Kind == catalog.Publish && e.InLoop })
	return anyEffect(sitesBefore(s), func(e *link.Effect) bool {
		runsApart := e.How == effects.Go && s.How != effects.Go
		return e.Kind == catalog.Fetch && !runsApart && (s.InLoop || loopsInCallee && isDirectCall(e))
	})
}

func (c *eventIDCheck) checkRepeated(s *link.Site, repeat keys.Repeat) {
	messages := c.tracer.Messages(s, repeat)
	for _, m := range messages {
		for _, id := range m.FreshIDs(repeat) {
			isReportedAsKey := func(key generatedKey) bool { return id.MadeAt(key.generator.Pos) }
			if slices.ContainsFunc(link.Shared(c.Program, generatedPerAttempt), isReportedAsKey) {
				continue
			}
			finding := KeyMintedPerAttempt.At(id.Site.Pos, "%s generates the event's %s in %s, so each attempt has a different id", id.Site.In.Name, id.Name, repeat)
			finding.Related = []evctl.Related{{Position: id.Position, Message: "generated here"}}
			if id.Site != s {
				finding.Related = append(finding.Related, evctl.Related{Position: s.Pos, Message: "repeated by " + s.In.Name})
			}
			c.add(finding, id.Site, id.Name, stableIDRemedy(repeat))
		}
	}
	mayHaveID := func(m *keys.Message) bool { return !m.ForwardsWithoutID() }
	if repeat == keys.InRelay && len(messages) > 0 && !slices.ContainsFunc(messages, mayHaveID) && c.payloadsLackID() {
		at := messages[0].Innermost((*link.Site).Relays)
		finding := MissingIdempotencyKey.At(at.Pos, "%s relays events without an id, so a consumer cannot recognise a repeat", at.In.Name)
		c.add(finding, at, "missing", "send the outbox row's id in a header such as event_id, or store an event id in the payload")
	}
}

func stableIDRemedy(repeat keys.Repeat) string {
	switch repeat {
	case keys.InRelay:
		return "store the id with the outbox row, and send the stored id"
	case keys.InConsumer:
		return "derive the id from the consumed event's id, or insert the new event into an outbox"
	}
	return "generate the id once, before the first attempt"
}

// payloadsLackID reports whether the program inserts events into an outbox, and none has an id in its payload.
func (c *eventIDCheck) payloadsLackID() (inserts bool) {
	for _, f := range c.Funcs {
		for _, s := range f.Sites {
			if !f.Generated && slices.ContainsFunc(s.Effects, provenance.InsertsEvent) {
				if !c.tracer.StoresWithoutID(s) {
					return false
				}
				inserts = true
			}
		}
	}
	return inserts
}

func (c *eventIDCheck) checkConstant(s *link.Site) {
	for _, m := range c.tracer.Messages(s, keys.Once) {
		for _, id := range m.ConstantIDs() {
			name, text := id[0], id[1]
			finding := MissingIdempotencyKey.At(s.Pos, "%s sends the constant %q as %s, so different events count as repeats", s.In.Name, text, name)
			c.add(finding, s, "constant "+text, "build the id from what identifies the event, such as its type and the order id")
		}
	}
}

// add keeps one finding for each function and key.
func (c *eventIDCheck) add(f evctl.Finding, at *link.Site, key, remedy string) {
	f.Severity, f.Remedy = evctl.Warning, remedy
	f.Subject, f.Path, f.Key = at.In.Subject(), "event id", "event id "+key
	if !slices.ContainsFunc(c.findings, func(other evctl.Finding) bool { return other.Subject == f.Subject && other.Key == f.Key }) {
		c.findings = append(c.findings, codefacts.Extended(f))
	}
}
