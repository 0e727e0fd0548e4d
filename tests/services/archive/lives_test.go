package archive

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

func TestAddedPartition(t *testing.T) {
	for name, expired := range map[string]int64{"beside files": 0, "after all files have expired": 30} {
		t.Run(name, func(t *testing.T) {
			w := threeFiles(t)
			w.retain(0, 30)
			w.retain(1, 30)
			w.expire(expired)
			w.ask(&kmsg.CreatePartitionsRequest{TimeoutMillis: 30_000, Topics: []kmsg.CreatePartitionsRequestTopic{{Topic: w.topic, Count: 3}}})
			w.client = w.connect()
			for range 5 {
				w.must(w.client.ProduceSync(t.Context(), &kgo.Record{Partition: 2}).FirstErr())
			}
			w.retain(2, 2)
			w.says(1, "orders/2: offsets 0 to 1 are missing", w.dryReplay()...)
			w.run(1, "lost-offsets 2 0-2")
		})
	}
}

// The first run marks partition 0 last, so the others are not taken for added ones.
func TestFirstRunKilledAmongItsMarks(t *testing.T) {
	t.Parallel()
	w := newWorld(t, 3)
	w.produce(w.client, 10)
	for p := range int32(3) {
		w.retain(p, 4)
	}
	w.must(os.MkdirAll(filepath.Dir(w.mark(1, 4)), 0o700))
	w.must(os.WriteFile(w.mark(1, 4), nil, 0o600))
	w.run(0, "")
}

func (w *world) mark(partition, offset int) string {
	return filepath.Join(w.destination, w.topic, fmt.Sprintf("_reached/partition=%d/_%020d-%020d.reached", partition, offset, offset))
}

func TestKilledBetweenAFileAndItsMark(t *testing.T) {
	w := ledgerWorld(t)
	w.must(os.Remove(w.mark(1, 6)))
	w.retain(1, 6)
	w.says(0, "12 events", "validate", w.destination)
	w.says(0, "12 events", w.dryReplay()...)
	w.run(0, "")
	w.must(os.Remove(w.file(1, 2)))
	w.says(1, "offsets 4 to 5", "validate", w.destination) // the run has made up for the mark
}
