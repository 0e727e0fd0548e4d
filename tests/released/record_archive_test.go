//go:build record

package released

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func recordArchive(t *testing.T) {
	s := archiveSite{newCluster(t, sourceTopicID), t.TempDir()}
	check(t, unpack("testdata/record-archive.txtar", s.dir))

	// Partition 0 has the quarantined events, partition 1 has the odd records and a loss, and partition 2 is empty.
	nullKey, emptyKey, tombstone := scan(1, 21, "b", 1), scan(1, 22, "c", 1), scan(1, 23, "b", 2)
	nullKey.Key, emptyKey.Key, tombstone.Value = nil, []byte{}, nil
	nullKey.Headers = []kgo.RecordHeader{{Key: "a", Value: []byte{0, 0xff}}, {Key: "null"}, {Key: "a", Value: []byte{}}}
	first := []record{scan(0, 1, "a", 1), scan(0, 2, "a", 2), scan(0, 3, "a", 3), nullKey, tombstone}
	lost := []record{scan(1, 24, "d", 1)}
	second := []record{scan(0, 4, "a", 4), scan(0, 12, "a", 2), emptyKey}
	later := []record{scan(0, 14, "a", 4), scan(0, 15, "a", 5), scan(1, 25, "e", 1)}

	s.produce(sourceTopic, first)
	s.archive(0)
	s.produce(sourceTopic, lost)
	s.expireSource()
	s.produce(sourceTopic, second)
	s.archive(1, "--accept-loss", "the job was paused") // only later runs pass
	s.expireSource()
	s.saveRecords(earlyRecords, slices.Concat(first, lost, second))

	// Partition 0 stops at event 4, whose correction comes later. Its checkpoint lists correction 12 as sent.
	s.replay(0, "--partitions=1")
	s.replay(1)
	s.saveRecords(stoppedTarget, s.readTarget())

	s.produce(sourceTopic, later)
	s.saveRecords(laterRecords, later)
	check(t, os.WriteFile(filepath.Join(s.dir, resumedReport), s.replay(0), 0o644))
	s.saveRecords(wholeTarget, s.readTarget())
	check(t, pack("archive.txtar", s.dir, "An archive, the records of its topic, and the target of a replay. See archive_test.go."))
}

// scan returns the record of an event whose id ends in the number.
func scan(partition int32, number int, parcel string, version int) record {
	const event = `{"event_id":"019b76da-a800-7000-8000-%012d","event_type":"parcel.scanned","schema_version":1,` +
		`"aggregate_type":"parcel","aggregate_id":%q,"aggregate_version":%d,"occurred_at":"2026-01-01T00:00:00.000Z",` +
		`"producer":"depot","correlation_id":"scan","payload":{}}`
	at := time.Date(2026, 1, 1, 0, number, 0, 0, time.UTC)
	return record{Partition: partition, Time: at, Key: []byte(parcel), Value: fmt.Appendf(nil, event, number, parcel, version)}
}

func (s archiveSite) saveRecords(name string, records []record) {
	var lines bytes.Buffer
	for _, r := range records {
		check(s.T, json.NewEncoder(&lines).Encode(r))
	}
	check(s.T, os.WriteFile(filepath.Join(s.dir, name), lines.Bytes(), 0o644))
}
