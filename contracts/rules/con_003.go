package rules

import (
	"cmp"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/codefacts"
)

// Con003 asks consumers to remember as long as events can come again.
var Con003 = evctl.Rule{
	ID:       "rfc/con-003",
	Severity: evctl.Error,
	Aliases:  []string{"CON-003"},
	Doc: `A consumer with side effects keeps its deduplication records for less time than the topic keeps events.

After an offset reset, the topic delivers every event that it still holds. If the inbox has dropped an event's id by
then, the consumer repeats the side effect. With a one-day inbox and a seven-day topic, six days of orders are shipped
twice.

Keep inbox records for at least the topic's ` + "`retention.ms`" + ` plus ` + "`segment.ms`" + ` (7 days by default), because a record
stays readable until its segment is deleted. A margin of less than one day is a warning. A state guard, or a
high-water mark with ` + "`pruned: never`" + `, does not expire and needs no retention. For a queue that is not in the topics
file, set ` + "`redelivery`" + ` to how long messages can be redelivered. The window must also cover replayWindow.
It is read from the statement that prunes the inbox if the Go code or a routine of the database has one, as for REC-013.

With [pavedroad/inbox](https://github.com/evctl/evctl/blob/main/docs/library/inbox.md), the retention is read from the
options or their default, and the clause fails if nothing calls Run, which prunes.

- Clause: CON-003, MUST ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#consumers))
- Inputs: contract, topics file
- Confidence: exact for what is declared`,
}

func checkCon003(s *target, v *verdict.Sheet) {
	if len(s.Spec.Consumes) == 0 {
		v.NotApplicable(s.Position("spec", "consumes"), "the service consumes no topics")
	}
	for i, c := range s.Spec.Consumes {
		v.On(c.Topic, s.MoneyMoving())
		at := s.Position("spec", "consumes", i, "dedupe")
		inboxes := libraryInboxes(s, c)
		idle := slices.IndexFunc(inboxes, isIdle)
		switch {
		case !consumerActs(s, i):
			v.NotApplicable(at, "the consumer has no side effects")
		case declaresNoEffects(c):
			v.NotConfigured(at, askForEffects, c.Topic)
		case c.Dedupe.Mode == "":
			v.Fail(at, "consumer of %s has side effects but declares no dedupe; use an inbox, a high-water mark or a state guard", c.Topic)
		case idle >= 0:
			v.Fail(inboxes[idle].Position, "nothing calls Run, so the inbox is never pruned")
		case remembers(&c.Dedupe) && (len(inboxes) == 0 || c.Dedupe.Mode != "inbox"):
			v.Pass(at, "the dedupe state never expires")
		default:
			window(s, v, i, c)
		}
	}
}

// remembers reports whether one of the guards outlives every event.
func remembers(d *service.Dedupe) bool {
	for ; d != nil; d = d.Also {
		if d.Mode == "state_guard" || d.Mode == "version_high_water_mark" && d.Pruned == "never" {
			return true
		}
	}
	return false
}

// defaultSegment is Kafka's segment.ms where a topic does not set it.
const defaultSegment = 7 * 24 * time.Hour

// window compares how long a consumer remembers with how long events come.
func window(s *target, v *verdict.Sheet, i int, c service.Subscription) {
	at := s.Position("spec", "consumes", i, "dedupe", "retention")
	topic, ok := s.Org.Topics.Value[c.Topic]
	kept := c.Dedupe.Retention
	prune, pruned := shortestPrune(s, c.Dedupe.Store, cmp.Or(c.Dedupe.Table, "inbox"))
	inboxes := libraryInboxes(s, c)
	for _, u := range inboxes {
		if !pruned || u.Constant && (!prune.Constant || u.Keeps < prune.Interval) {
			prune, pruned = codefacts.Prune{Position: u.Position, Interval: u.Keeps, Constant: u.Constant}, true
		}
	}
	if prune.Constant {
		kept, at = service.Duration{Duration: prune.Interval, Set: true}, prune.Position
	}
	if unclear, ok := unclearPrune(s, c.Dedupe.Store, cmp.Or(c.Dedupe.Table, "inbox")); ok {
		prune = unclear
	}
	if ok && topic.Retention > 0 {
		topic.Segment = cmp.Or(topic.Segment, defaultSegment)
	}
	switch {
	case kept.Set && kept.Duration < c.ReplayWindow.Duration:
		v.Fail(at, "consumer of %s keeps dedupe records for %s, but replays reach back %s", c.Topic, kept, c.ReplayWindow)
		return
	case c.Redelivery.Set && c.Redelivery.Duration >= plus(topic.Retention, topic.Segment):
		topic = service.Topic{Retention: c.Redelivery.Duration, Position: s.Position("spec", "consumes", i, "redelivery")}
	case s.Org.Topics.State == service.Broken:
		v.Broken(at, "%s", s.Org.Topics.Why)
		return
	case s.Org.Topics.State == service.Absent:
		v.Inconclusive(at, "%s, so the retention of topic %s is unknown", s.Org.Topics.Why, c.Topic).Lacking()
		return
	case !ok || topic.Retention == 0:
		v.Inconclusive(at, "the topics file has no retention.ms for %s", c.Topic).Lacking()
		return
	}
	life := service.Duration{Duration: topic.Retention}
	full := service.Duration{Duration: plus(topic.Retention, max(topic.Segment, 24*time.Hour))}
	switch {
	case !kept.Set:
		v.Fail(at, "consumer of %s declares no dedupe.retention for its %s, want %s or more", c.Topic, c.Dedupe.Mode, full)
	case kept.Duration < topic.Retention:
		v.Fail(at, "consumer of %s keeps dedupe records for %s, but the topic keeps events for %s", c.Topic, kept, life).Because(topic.Position, "the topic's retention")
	case kept.Duration < plus(topic.Retention, topic.Segment):
		v.Fail(at, "consumer of %s keeps dedupe records for %s, but the topic keeps events for %s plus one open segment of %s; keep them for %s, or lower segment.ms",
			c.Topic, kept, life, service.Duration{Duration: topic.Segment}, full).Because(topic.Position, "the topic's retention")
	case pruned && !prune.Constant:
		v.Inconclusive(prune.Position, "%s", whyUnclear(s, prune, "dedupe records"))
	case kept.Duration < full.Duration:
		v.Warn(at, "consumer of %s keeps dedupe records for %s, but the topic keeps events for %s plus one open segment; want %s", c.Topic, kept, life, full).Because(topic.Position, "the topic's retention")
	default:
		passed := v.Pass(at, "dedupe retention is %s, topic retention is %s", kept, life).Because(topic.Position, "the topic's retention")
		if prune.Constant {
			passed.RestsOn(verdict.Read)
		}
	}
}

func plus(a, b time.Duration) time.Duration {
	if a > service.Forever-b {
		return service.Forever
	}
	return a + b
}
