package validate

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

type recordList []kafka.Record

func (l *recordList) Next() (r kafka.Record, err error) {
	if len(*l) == 0 {
		return r, io.EOF
	}
	r, *l = (*l)[0], (*l)[1:]
	return r, nil
}

// The archive has event 1 on March 1 and event 2 on March 2, in a file each and with one version.
func TestCorrectionInAnArchive(t *testing.T) {
	const id = "0192b3c8-11d4-7e5a-b0c1-%012d"
	const event = `{"event_id":"` + id + `","event_type":"order.paid","schema_version":1,"aggregate_type":"order","aggregate_id":"o1",` +
		`"aggregate_version":1,"occurred_at":"2026-03-01T10:00:00.000Z","producer":"shop","correlation_id":"c","payload":{}}`
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	b, err := bucket.Open(t.Context(), dir)
	must(err)
	w := &partitions.Writer{Bucket: b, Topic: "orders", FileBytes: 1 << 20}
	must(w.Begin(0, 0))
	for i := range 2 {
		record := kafka.Record{Offset: int64(i), Time: time.Date(2026, 3, i+1, 0, 0, 0, 0, time.UTC), Key: []byte("o1"), Value: fmt.Appendf(nil, event, i+1)}
		_, _, err := w.Put(kafka.Range{From: record.Offset, To: record.Offset + 1}, &recordList{record})
		must(err)
	}
	for _, c := range []struct {
		correction int
		to         string
		want       []string
	}{
		{2, "", nil},
		{2, "2026-03-02", nil},
		{3, "2026-03-09", []string{"envelope/correction", "envelope/version-conflict"}},
	} {
		cfg := config.Default()
		cfg.Org.Quarantine = filepath.Join(t.TempDir(), "quarantine.yaml")
		must(os.WriteFile(cfg.Org.Quarantine, fmt.Appendf(nil, "- {event_id: "+id+", reason: wrong, replaced_by: "+id+"}", 1, c.correction), 0o600))
		out, err := (&Request{Args: []string{dir}, To: c.to}).Run(t.Context(), cfg)
		must(err)
		var got []string
		for _, f := range out.Findings {
			if f.Severity == evctl.Error {
				got = append(got, f.Rule)
			}
		}
		if slices.Sort(got); !slices.Equal(got, c.want) {
			t.Errorf("correction %d, to %s: got %v, want %v", c.correction, cmp.Or(c.to, "the end"), got, c.want)
		}
	}
}
