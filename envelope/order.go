package envelope

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/rules"
)

// The defaults for Options.Window and Options.Aggregates.
const (
	DefaultWindow     = 1 << 16
	DefaultAggregates = 1 << 20
)

// order judges the event against those before it. For due, see ordering.History.Add.
func (s *stream) order(e *entry, w watch) (rel ordering.Relation, due int64) {
	if !e.stamped {
		s.summary.Unordered++
		return ordering.Next, 0
	}
	if e.stamp.Epoch == 0 {
		s.summary.CloudEvents.Unordered++
	}
	leading := s.onlyCorrected(&e.stamp, w)
	rel, earlier, due := s.history.Add(&e.stamp, func(past ordering.Content) bool { return s.archive.same(past, e) })
	if s.noteClaim(w, rel); rel == ordering.Next || s.archive.err != nil || w.allows(rel) || e.unplaced && (rel == ordering.Gap || rel == ordering.Late || rel == ordering.Stale) {
		return ordering.Next, 0
	}
	switch rel {
	case ordering.Untracked:
		s.summary.Untracked++
	case ordering.Unverified:
		s.summary.Unverified++
	case ordering.Repeated:
		s.summary.Redelivered++
	}
	s.finding(e, rel, earlier, due)
	if leading && rel == ordering.Gap {
		s.doubtGap(e)
	}
	return rel, due
}

// parsed takes apart an event that was found valid without that.
func (s *stream) parsed(e *entry) {
	if r := &e.result; r.event == nil {
		j := &fullValidator{options: s.checker.options, file: s.Name}
		j.parse(e.Text)
		r.doc, r.event, r.subject = j.doc, j.event, j.event.Get("event_type").Text
	}
}

// aggregateOf names the aggregate of a parsed event.
func (s *stream) aggregateOf(r *result) string {
	if r.cloud != nil {
		return r.cloudAggregate(s.checker.options.CloudEvents)
	}
	return r.event.TextOf("aggregate_type") + "/" + r.event.TextOf("aggregate_id")
}

// finding reports a relation that should not be.
func (s *stream) finding(e *entry, rel ordering.Relation, earlier int, due int64) {
	if rel == ordering.Repeated && s.checker.options.Origin == Topic || rel == ordering.Untracked || rel == ordering.Unverified {
		return
	}
	r := &e.result
	s.parsed(e)
	id, version, aggregate := "event_id", "aggregate_version", s.aggregateOf(r)
	if r.cloud != nil {
		id, version = "id", s.checker.options.CloudEvents.VersionAttribute
	}
	rule, message := describe(rel, e.stamp, aggregate, r.event.TextOf(id), due)
	field := version
	switch {
	case rel == ordering.Reused || rel == ordering.Repeated:
		field = id
	case rel == ordering.Stale && r.event.Get("writer_epoch") != nil: // an event of version 1 has no epoch
		field = "writer_epoch"
	}
	j := fullValidator{file: s.Name, result: *r}
	f := rule.At(s.at(j.position(r.event.Get(field)), e.frame), "%s", message)
	f.Subject, f.Path, f.Key = r.subject, "/"+field, aggregate
	if earlier > 0 {
		f.Related = []evctl.Related{{Position: s.start(int64(earlier)), Message: "the earlier event"}}
	}
	if adjust(&f, s.checker.options.Rules) {
		r.findings = append(r.findings, f)
	}
}

// describe returns the rule that a relation breaks and the message, which is empty if it
// breaks none.
func describe(rel ordering.Relation, e ordering.Stamp, aggregate, id string, due int64) (rule evctl.Rule, message string) {
	aggregate, id = quote(aggregate), quote(id)
	switch rel {
	case ordering.Gap:
		return rules.VersionGap, fmt.Sprintf("got version %d of %s, expected version %d: %s", e.Version, aggregate, due, missing(due, e.Version-1))
	case ordering.Late:
		return rules.VersionOrder, fmt.Sprintf("version %d of %s arrived after version %d", e.Version, aggregate, due)
	case ordering.Conflict:
		return rules.VersionConflict, fmt.Sprintf("version %d of %s in epoch %d is used by event %s and by an earlier event", e.Version, aggregate, e.Epoch, id)
	case ordering.Stale:
		return rules.StaleWriter, fmt.Sprintf("a writer with epoch %d wrote version %d of %s after epoch %d took over", e.Epoch, e.Version, aggregate, due)
	case ordering.Reused:
		return rules.EventIDReused, fmt.Sprintf("event id %s was already used for an event with different content", id)
	case ordering.Repeated:
		return rules.OutboxDuplicate, fmt.Sprintf("event %s is already in the outbox", id)
	}
	return evctl.Rule{}, ""
}

func missing(from, to int64) string {
	if from == to {
		return fmt.Sprintf("version %d is missing", from)
	}
	return fmt.Sprintf("versions %d to %d are missing", from, to)
}
