package envelope

import (
	"cmp"
	"strings"

	"github.com/evctl/evctl/envelope/internal/ordering"
)

// CloudEventCounts are the counts of the CloudEvents in a stream.
type CloudEventCounts struct {
	Events int `json:"events"`
	// The events whose schema was selected by dataschema, by a wire header, as the latest
	// version of their type, and by Stream.Subject or the reader's role.
	ByDataSchema int `json:"by_dataschema"`
	ByWireHeader int `json:"by_wire_header"`
	ByType       int `json:"by_type"`
	ByCaller     int `json:"by_caller"`
	// Whole counts events, and plain records that are CloudEvents, to which a schema was
	// applied as a whole instead of to their data.
	Whole int `json:"whole"`
	// Tombstones counts events in binary mode without a value. Their attributes were
	// checked, and their schema is known.
	Tombstones int `json:"tombstones"`
	// Unordered counts events whose id was checked but whose order was not, because they
	// have no aggregate or version; see [CloudEvents].
	Unordered int `json:"unordered"`
}

func (c *CloudEventCounts) add(other CloudEventCounts) {
	c.Events += other.Events
	c.ByDataSchema += other.ByDataSchema
	c.ByWireHeader += other.ByWireHeader
	c.ByType += other.ByType
	c.ByCaller += other.ByCaller
	c.Whole += other.Whole
	c.Tombstones += other.Tombstones
	c.Unordered += other.Unordered
}

func (c *CloudEventCounts) count(r *result) {
	if r.whole {
		c.Whole++
	}
	if r.cloud == nil {
		return
	}
	c.Events++
	switch by := r.cloud.by; {
	case r.unchecked:
	case r.cloud.tombstone:
		c.Tombstones++
	case by == byDataSchema:
		c.ByDataSchema++
	case by == byWireHeader:
		c.ByWireHeader++
	case by == byType:
		c.ByType++
	case by == byCaller:
		c.ByCaller++
	}
}

// stampCloudEvent sets the time and the stamp of an entry that holds a CloudEvent. An id
// is unique within its source, and so is an aggregate.
func (s *stream) stampCloudEvent(e *entry) {
	r, o := &e.result, s.checker.options.CloudEvents
	if s.Times {
		e.occurred = timeOf([]byte(strings.ToUpper(r.event.TextOf("time"))))
	}
	source, id := []byte(r.event.TextOf("source")), []byte(r.event.TextOf("id"))
	if e.stamped = (!s.Unordered || !s.Quarantine.empty()) && len(source) > 0 && len(id) > 0; !e.stamped {
		return
	}
	e.stamp = ordering.Stamp{ID: ordering.DigestOf(source, id), Content: r.cloudContent(o), Line: e.Line}
	if at, aggregate := r.attribute(o.VersionAttribute), r.cloudAggregate(o); o.VersionAttribute != "" && at != nil && aggregate != "" {
		if version, ok := aggregateVersionOf(at); ok {
			e.stamp.Aggregate, e.stamp.Epoch, e.stamp.Version = ordering.DigestOf(source, []byte(aggregate)), 1, version
		}
	}
}

// cloudAggregate returns "" if the event names no aggregate.
func (r *result) cloudAggregate(o CloudEvents) string {
	if at := r.attribute(cmp.Or(o.AggregateAttribute, "subject")); at != nil {
		return at.Text
	}
	return ""
}

// cloudContent hashes attributes as the strings that headers carry, and data by value, so
// that an event has the same content in both modes. It leaves out the other attributes,
// which an intermediary may set on each delivery.
func (r *result) cloudContent(o CloudEvents) ordering.Content {
	var sum uint64
	for _, name := range []string{"type", "subject", "dataschema", o.VersionAttribute, o.AggregateAttribute} {
		if at := r.attribute(name); at != nil {
			sum += ordering.DigestOf([]byte(name), []byte(at.Text)).High
		}
	}
	data := r.cloud.bytes
	if isJSON(data) {
		return hashed(sum + uint64(contentOf(data)))
	}
	return hashed(sum + ordering.DigestOf(data).High)
}

// batchedEvents takes each CloudEvent of a batch into account as an event of its own.
func (s *stream) batchedEvents(e *entry) error {
	for _, r := range e.result.batch {
		one := &entry{frame: e.frame, result: r}
		s.stampCloudEvent(one)
		if err := s.event(one); err != nil {
			return err
		}
	}
	return nil
}
