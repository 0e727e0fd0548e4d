package envelope

import (
	"cmp"
	"iter"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
)

const watchedCount = 4

// watchedRules lists the rules whose warnings a Validator counts and logs.
func watchedRules() [watchedCount]*evctl.Rule {
	return [...]*evctl.Rule{&rules.RecordKey, &rules.PayloadLogicalValue, &rules.HeaderKnown, &rules.PayloadValid}
}

// Warnings is a set of rules that a record violates without being invalid. It can hold
// envelope/record-key, envelope/payload-logical-value, envelope/header-known and envelope/payload-valid.
// The zero value is empty.
type Warnings struct{ has [watchedCount]bool }

// Rules yields the ids of the rules.
func (w Warnings) Rules() iter.Seq[string] {
	return func(yield func(string) bool) {
		for i, rule := range watchedRules() {
			if w.has[i] && !yield(rule.ID) {
				return
			}
		}
	}
}

// add ignores a rule that is not watched.
func (w *Warnings) add(id string) {
	for i, rule := range watchedRules() {
		w.has[i] = w.has[i] || rule.ID == id
	}
}

func warningsOf(findings []evctl.Finding) (w Warnings) {
	for _, f := range findings {
		if f.Severity == evctl.Warning {
			w.add(f.Rule)
		}
	}
	return w
}

// warningInterval is the least time between two log entries of one rule.
const warningInterval = time.Minute

// A warningLog limits the rate at which one rule is logged. It is safe for concurrent use.
type warningLog struct {
	records atomic.Int64 // since the last entry
	last    atomic.Pointer[time.Time]
}

// count counts a record. If an entry is due, it returns the records since the last one, or else 0.
func (l *warningLog) count() int64 {
	l.records.Add(1)
	last := l.last.Load()
	isDue := last == nil || time.Since(*last) >= warningInterval
	if !isDue || !l.last.CompareAndSwap(last, new(time.Now())) {
		return 0
	}
	return l.records.Swap(0)
}

// logWarnings logs only a rule and registered schemas: a finding's message and path may
// hold values of the record.
func (v *Validator) logWarnings(j *Judgement, breach string) {
	for i, rule := range watchedRules() {
		if !j.Warnings.has[i] {
			continue
		}
		if records := v.warningLogs[i].count(); records > 0 {
			problem, _, _ := strings.Cut(rule.Doc, "\n")
			if rule == &rules.PayloadValid && breach != "" {
				problem = breach + "."
			}
			v.logger().Warn("evctl: records pass with a warning", slog.String("rule", rule.ID), slog.String("problem", problem),
				slog.Int64("records", records), slog.String("last_subject", j.Subject))
		}
	}
}

// Records choose their topics, so a topicLog is limited. Kafka allows no longer name.
const maxLoggedTopics, maxTopicBytes = 100, 249

// A topicLog remembers the unchecked topics that were logged.
type topicLog struct {
	configured string
	logged     sync.Map
	count      atomic.Int64
}

func newTopicLog(topics map[string]TopicOptions) *topicLog {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(topics)), func(name string) bool { return name == "*" })
	return &topicLog{configured: cmp.Or(strings.Join(names, ", "), "none")}
}

// logUnchecked names a topic once if only "*" exempts its record, since the name may be wrong.
func (v *Validator) logUnchecked(r *recordReader, topic string) {
	l, topic := v.unchecked, topic[:min(len(topic), maxTopicBytes)]
	if _, isLogged := l.logged.Load(topic); isLogged || r.rule.listed || l.count.Load() >= maxLoggedTopics {
		return
	}
	name, message := strings.Clone(topic), `evctl: records pass unchecked, since only "*" matches their topic`
	if _, isLogged := l.logged.LoadOrStore(name, true); isLogged {
		return
	}
	if l.count.Add(1) >= maxLoggedTopics {
		message += "; further topics are not logged"
	}
	v.logger().Warn(message, "topic", name, "configured_topics", l.configured)
}
