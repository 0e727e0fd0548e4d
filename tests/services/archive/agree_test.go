package archive

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// ledgerWorld archives offsets 0 to 5 of two partitions, two to a file. The records pass validate.
func ledgerWorld(t *testing.T) *world {
	t.Parallel()
	w := newWorld(t, 2)
	for file := range 3 {
		for i := 4 * file; i < 4*file+4; i++ {
			value := fmt.Appendf(nil, `{"event_id":"0192b3c8-11d4-7e5a-b0c1-%012[1]d","event_type":"order.paid","schema_version":1,"aggregate_type":"order","aggregate_id":"o%[1]d",`+
				`"aggregate_version":1,"occurred_at":"2026-03-01T10:00:00.000Z","producer":"shop","correlation_id":"c","payload":{}}`, i)
			w.must(w.client.ProduceSync(t.Context(), &kgo.Record{Partition: int32(i % 2), Key: fmt.Append(nil, "o", i), Value: value}).FirstErr())
		}
		w.run(0, "")
	}
	return w
}

func (w *world) dryReplay() []string {
	request := filepath.Join(w.TempDir(), "r.json")
	w.must(os.WriteFile(request, []byte(`{"source": {"topic": "orders"}, "target_topic": "replay.orders", "max_events_per_second": 1000, "honor_quarantine_list": true}`), 0o600))
	return []string{"replay", request, "--brokers", w.broker, "--archive", w.destination, "--dry-run"}
}

func (w *world) says(exit int, words string, args ...string) {
	w.Helper()
	o := w.expect(w.launch(evctl, args...).end(), exit, "")
	w.mentions(o.stdout+o.stderr, words)
}

func TestCommandsAgreeOnRecreatedTopic(t *testing.T) {
	w := ledgerWorld(t)
	w.ask(&kmsg.DeleteTopicsRequest{TimeoutMillis: 30_000, TopicNames: []string{w.topic}, Topics: []kmsg.DeleteTopicsRequestTopic{{Topic: &w.topic}}})
	w.create(2)
	w.produce(w.client, 10)
	o := w.run(1, "recreated-topic 0 0-6; recreated-topic 1 0-6")
	w.says(1, o.TopicID, w.dryReplay()...)
	w.says(0, "12 events", append(w.dryReplay(), "--archive-only")...)
	w.says(0, "12 events", "validate", w.destination) // nothing was mixed in
}

func TestValidateSaysThatItLacksTheMarks(t *testing.T) {
	w := ledgerWorld(t)
	const note = "name the topic's folder"
	if o := w.launch(evctl, "validate", w.destination).end(); strings.Contains(o.stdout+o.stderr, note) {
		t.Error(o.stdout, o.stderr)
	}
	w.must(os.Remove(w.file(1, 2)))
	w.says(0, note, "validate", filepath.Dir(w.file(1, 0)))
}

func TestCommandsAgreeOnLoss(t *testing.T) {
	for name, c := range map[string]struct {
		file           int // of partition 1; -1 for its folder
		finding, words string
	}{
		"first file": {0, "lost-offsets 1 0-2", "offsets 0 to 1"},
		"last file":  {2, "lost-offsets 1 4-6", "offsets 4 to 5"},
		"folder":     {-1, "lost-offsets 1 0-6", "offsets 0 to 5"},
	} {
		t.Run(name, func(t *testing.T) {
			w := ledgerWorld(t)
			replay := w.dryReplay()
			w.says(0, "12 events", "validate", w.destination)
			w.retain(1, 6)
			deleted := w.file(1, max(c.file, 0))
			if c.file < 0 {
				deleted = filepath.Dir(deleted)
			}
			w.must(os.RemoveAll(deleted))
			w.says(1, c.words, "validate", w.destination)
			w.says(1, c.words, replay...)
			w.says(1, c.words, append(replay, "--archive-only")...)
			w.run(1, c.finding)

			w.run(1, "", "--accept-loss", "no backup")
			w.says(0, c.words, "validate", w.destination)
			w.says(0, c.words, replay...)
		})
	}
}
