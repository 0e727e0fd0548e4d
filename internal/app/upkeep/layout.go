package upkeep

import (
	"slices"
	"time"
)

// A layout is a kind of partitioned outbox, known by its columns.
type layout struct {
	columns          []string
	captured         bool          // a connector publishes the rows, which stay; a relay deletes those that it has published
	period           time.Duration // of a partition
	stamp            string        // the format of the time in a partition's name
	ahead, retention time.Duration
	storage          string // the parameters of a new partition, if the newest has none
}

const day = 24 * time.Hour

func layoutOf(columns []string) (layout, bool) {
	layouts := []layout{{
		columns: []string{"id", "created_at", "aggregatetype", "aggregateid", "type", "payload"}, captured: true,
		period: day, stamp: "20060102", ahead: 7 * day, retention: 3 * day,
	}, {
		columns: []string{"seq", "created_at", "bucket", "event_id", "aggregate_id", "aggregate_version", "event_type", "schema_version", "payload"},
		period:  time.Hour, stamp: "2006010215", ahead: day, retention: time.Hour,
		storage: "autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 10000, autovacuum_vacuum_cost_delay = 0",
	}}
	matching := slices.DeleteFunc(layouts, func(l layout) bool { return !hasAll(columns, l.columns...) })
	if len(matching) != 1 {
		return layout{}, false
	}
	return matching[0], true
}

func isLibrary(columns []string) bool {
	return hasAll(columns, "seq", "topic", "aggregatetype", "aggregate_version", "writer_epoch")
}

func hasAll(columns []string, wanted ...string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(columns, name) })
}
