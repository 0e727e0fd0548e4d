package rules

// This file reports the ids of events, for KeyMintedPerAttempt and MissingIdempotencyKey.

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/provenance"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// An eventIDCheck holds the findings about the event ids of a program.
type eventIDCheck struct {
	*link.Program
	tracer   *keys.Tracer
	handlers map[*link.Func]bool
	reported map[trace.Ref]bool // the generators that have a finding
	findings []evctl.Finding
}

// reportEventIDs reports the findings of one rule.
func reportEventIDs(p *link.Program, rule evctl.Rule, report func(evctl.Finding, link.Confidence)) {
	count := map[string]int{} // numbers a function's findings, so that a recorded one hides no other
	for _, finding := range link.Shared(p, checkEventIDs).findings {
		if finding.Rule == rule.ID {
			count[finding.ID()]++
			finding.Key += " " + strconv.Itoa(count[finding.ID()])
			report(finding, link.Medium)
		}
	}
}

func checkEventIDs(p *link.Program) *eventIDCheck {
	c := &eventIDCheck{Program: p, tracer: keys.NewTracer(p), handlers: loopHandlers(p), reported: map[trace.Ref]bool{}}
	for _, f := range p.Funcs {
		// Error branches come last, so that an id which a dead letter shares is reported at the main publish.
		for _, s := range slices.SortedStableFunc(slices.Values(f.Sites), func(a, b *link.Site) int { return len(a.Arms) - len(b.Arms) }) {
			if s.Notes["publishes"] != "" {
				for _, handler := range p.Registered(s) {
					m := c.tracer.Returned(handler)
					c.checkRepeated(s, keys.InConsumer, m)
					c.checkConstant(s, m)
				}
			}
			if f.Generated || f.Library || !s.Sends {
				continue
			}
			if repeat := c.repeatOf(s); repeat != keys.Once {
				c.checkRepeated(s, repeat, c.tracer.Messages(s, repeat)...)
			}
			if keys.Publishes(s) {
				c.checkConstant(s, c.tracer.Messages(s, keys.Once)...)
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
	case s.Relays:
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

func (c *eventIDCheck) checkRepeated(s *link.Site, repeat keys.Repeat, messages ...*keys.Message) {
	for i, a := range c.Answers {
		if repeat == keys.InRelay && a.Safe && a.Question == link.PublishQuestion && a.Position == s.Pos {
			c.Answers[i].Reason += "; this verdict does not cover the event's id"
		}
	}
	for _, m := range messages {
		for _, id := range m.FreshIDs(repeat) {
			isReportedAsKey := func(key generatedKey) bool { return id.MadeAt(key.generator.Pos) }
			if c.reported[id.Call] || slices.ContainsFunc(link.Shared(c.Program, generatedPerAttempt), isReportedAsKey) {
				continue
			}
			c.reported[id.Call] = true
			finding := KeyMintedPerAttempt.At(id.Site.Pos, "%s generates the event's %s in %s, so each attempt has a different id", id.Site.In.Name, id.Name, repeat)
			finding.Related = []evctl.Related{{Position: id.Position, Message: "generated here"}}
			if id.Site != s {
				finding.Related = append(finding.Related, evctl.Related{Position: s.Pos, Message: "repeated by " + s.In.Name})
			}
			c.add(finding, id.Site, "fresh", stableIDRemedy(repeat))
		}
	}
	mayHaveID := func(m *keys.Message) bool { return !m.ForwardsWithoutID() }
	if repeat == keys.InRelay && len(messages) > 0 && !slices.ContainsFunc(messages, mayHaveID) && c.payloadsLackID() {
		at := messages[0].Innermost(func(s *link.Site) bool { return s.Relays })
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

func (c *eventIDCheck) checkConstant(s *link.Site, messages ...*keys.Message) {
	for _, m := range messages {
		for _, id := range m.ConstantIDs() {
			name, text := id[0], id[1]
			finding := MissingIdempotencyKey.At(s.Pos, "%s sends the constant %q as %s, so different events count as repeats", s.In.Name, text, name)
			c.add(finding, s, "constant "+text, "build the id from what identifies the event, such as its type and the order id")
		}
	}
}

// add keeps one finding for each call and key, which lists every place that generates the id.
func (c *eventIDCheck) add(f evctl.Finding, at *link.Site, key, remedy string) {
	f.Severity, f.Remedy = evctl.Warning, remedy
	f.Subject, f.Path, f.Key = at.In.Subject(), "event id", "event id "+key
	i := slices.IndexFunc(c.findings, func(other evctl.Finding) bool { return other.Position == f.Position && other.Key == f.Key })
	if i < 0 {
		c.findings = append(c.findings, codefacts.Extended(f))
	} else if len(f.Related) > 0 && !slices.Contains(c.findings[i].Related, f.Related[0]) {
		c.findings[i].Related = append(c.findings[i].Related, f.Related[0])
	}
}
