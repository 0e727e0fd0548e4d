package validate

import (
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/text"
)

// The findings of a dead letter name the original record and the exception. The order of dead
// letters is not checked.

// deadLetterHeaders name the topic, partition, offset and cause, as Spring for Apache Kafka
// and Kafka Connect write them. Spring's numbers are big-endian bytes, Connect's are text.
var deadLetterHeaders = [...][4]string{
	{"kafka_dlt-original-topic", "kafka_dlt-original-partition", "kafka_dlt-original-offset", "kafka_dlt-exception-message"},
	{"__connect.errors.topic", "__connect.errors.partition", "__connect.errors.offset", "__connect.errors.exception.message"},
}

// originOf describes the record of which the headers are a dead letter; topic is "" if they are none.
// A record that went through retry topics has several origins, and the first is the oldest.
func originOf(headers []envelope.Header) (topic, origin string) {
	first := func(name string) []byte {
		if i := slices.IndexFunc(headers, func(h envelope.Header) bool { return h.Key == name }); i >= 0 {
			return headers[i].Value
		}
		return nil
	}
	for _, names := range deadLetterHeaders {
		if topic = printable(first(names[0]), 249); topic == "" {
			continue
		}
		origin = topic
		if partition, ok := headerNumber(first(names[1])); ok {
			origin += fmt.Sprint("/", partition)
			if offset, ok := headerNumber(first(names[2])); ok {
				origin += fmt.Sprint("@", offset)
			}
		}
		if cause := printable(first(names[3]), 200); cause != "" {
			origin += fmt.Sprintf(", which failed with %q", cause)
		}
		return topic, origin
	}
	return "", ""
}

func printable(value []byte, limit int) string {
	return text.Clip(strings.ToValidUTF8(string(value), "\ufffd"), limit)
}

// headerNumber reads decimal text, or else a big-endian number. One of 4 or 8 bytes that
// are all digits would be too large for a partition or an offset.
func headerNumber(value []byte) (uint64, bool) {
	n, err := strconv.ParseUint(string(value), 10, 63)
	switch {
	case err == nil:
		return n, true
	case len(value) == 4:
		return uint64(binary.BigEndian.Uint32(value)), true
	case len(value) == 8:
		return binary.BigEndian.Uint64(value), true
	}
	return 0, false
}

// maxOrigins limits the topics whose dead letters are counted by name.
const maxOrigins = 100

// markDeadLetters sets the origin of the records that are dead letters, and counts them by topic.
func (r *results) markDeadLetters(next func() (envelope.Record, error)) func() (envelope.Record, error) {
	return func() (envelope.Record, error) {
		record, err := next()
		if len(record.Headers) == 0 || err != nil {
			return record, err
		}
		var topic string
		if topic, record.Origin = originOf(record.Headers); topic != "" && !record.Outside {
			r.addDeadLetters(topic, 1)
		}
		return record, nil
	}
}

func (r *results) addDeadLetters(topic string, n int) {
	if r.origins[topic] == 0 && len(r.origins) >= maxOrigins {
		topic = "other topics"
	}
	r.origins[topic] += n
}

func (r *results) deadLetterNotes() (notes []string) {
	for _, topic := range slices.Sorted(maps.Keys(r.origins)) {
		notes = append(notes, fmt.Sprintf("dead letters of %s, whose order was not checked: %d", topic, r.origins[topic]))
	}
	return notes
}
