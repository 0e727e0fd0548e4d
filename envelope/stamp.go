package envelope

import (
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// stampOf reads the stamp of an event; false if a field it needs is missing or
// wrong, which has been reported. An event without epoch counts as epoch 1.
func stampOf(event *jsondoc.Node, written []byte, line int) (ordering.Stamp, bool) {
	text := func(name string) ([]byte, bool) {
		n := event.Get(name)
		if n == nil || n.Kind != jsondoc.String {
			return nil, false
		}
		return []byte(n.Text), n.Text != ""
	}
	count := func(name string) (int64, bool) {
		n := event.Get(name)
		if n == nil || n.Kind != jsondoc.Number {
			return 0, false
		}
		i, ok := integer(n)
		return i, ok && i > 0
	}
	kind, ok1 := text("aggregate_type")
	name, ok2 := text("aggregate_id")
	id, ok3 := text("event_id")
	version, ok4 := count("aggregate_version")
	epoch, ok5 := int64(1), true
	if event.Get("writer_epoch") != nil {
		epoch, ok5 = count("writer_epoch")
	}
	return ordering.Stamp{
		Aggregate: ordering.DigestOf(kind, name), Epoch: epoch, Version: version, Line: line,
		ID: ordering.DigestOf(id), Content: contentOf(written),
	}, ok1 && ok2 && ok3 && ok4 && ok5
}
