package validate

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

type oneRecord []kafka.Record

func (o *oneRecord) Next() (r kafka.Record, err error) {
	if len(*o) == 0 {
		return r, io.EOF
	}
	r, *o = (*o)[0], nil
	return r, nil
}

const versionedEvent = `{"event_id":"0192b3c8-11d4-7e5a-b0c1-%012[1]d","event_type":"order.paid","schema_version":1,"aggregate_type":"order","aggregate_id":"o1",` +
	`"aggregate_version":%[1]d,"occurred_at":"2026-03-01T10:00:00.000Z","producer":"shop","correlation_id":"c","payload":{}}`

func TestOwnArchive(t *testing.T) {
	const incomplete = "envelope/archive-incomplete"
	for _, c := range []struct {
		name, from        string
		remove, recreated int // the number of a file, from 1
		accept            bool
		events            int
		rules             []string
	}{
		{name: "whole", events: 4},
		{name: "a late record between two wanted ones", from: "2026-03-03", events: 2},
		{name: "the first file is missing", remove: 1, events: 3, rules: []string{incomplete}},
		{name: "a file is missing", remove: 2, events: 3, rules: []string{incomplete, "envelope/version-gap"}},
		{name: "no file is left of the range", remove: 2, from: "2026-03-09", rules: []string{"envelope/nothing-checked", incomplete}},
		{name: "an accepted loss", remove: 1, accept: true, events: 3},
		{name: "another topic", recreated: 4, events: 4, rules: []string{incomplete}},
	} {
		dir := t.TempDir()
		b, _ := bucket.Open(t.Context(), dir)
		w := &partitions.Writer{Bucket: b, Topic: "orders", TopicID: "first", FileBytes: 1 << 20}
		if err := w.Begin(0, 0); err != nil {
			t.Fatal(err)
		}
		for i, day := range []int{1, 9, 2, 4} {
			if i+1 == c.recreated {
				w.TopicID = "second"
			}
			record := kafka.Record{Offset: int64(i), Time: time.Date(2026, 3, day, 0, 0, 0, 0, time.UTC), Key: []byte("o1"), Value: fmt.Appendf(nil, versionedEvent, i+1)}
			f, _, err := w.Put(kafka.Range{From: record.Offset, To: record.Offset + 1}, &oneRecord{record})
			if err == nil && i+1 == c.remove {
				err = os.Remove(filepath.Join(dir, f.Name))
			}
			if err == nil && i+1 == c.remove && c.accept {
				err = w.AcceptLoss(0, partitions.Hole{From: f.First, To: f.Next}, "expired")
			}
			if err != nil {
				t.Fatal(err)
			}
		}
		out, err := (&Request{Args: []string{dir}, From: c.from}).Run(t.Context(), nil)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		var rules []string
		for _, f := range out.Findings {
			if f.Rule != "envelope/payload-unchecked" {
				rules = append(rules, f.Rule)
			}
		}
		if events := out.Families[0].Counts["events"]; events != c.events || !slices.Equal(rules, c.rules) {
			t.Errorf("%s: got %d events and %v, want %d and %v", c.name, events, rules, c.events, c.rules)
		}
	}
}

func TestVersionsInAnotherPartitionAreNoGap(t *testing.T) {
	for _, c := range []struct {
		versions     [][]int // by partition
		gaps, spread int
	}{
		{[][]int{{1, 4, 6}, {2, 3, 5}}, 0, 3},
		{[][]int{{1, 5}, {3}, {2, 4}}, 0, 2},
		{[][]int{{1, 5}, {2, 4}}, 2, 0},
		{[][]int{{1, 3}, {4, 5}}, 1, 0},
	} {
		dir := t.TempDir()
		b, _ := bucket.Open(t.Context(), dir)
		w := &partitions.Writer{Bucket: b, Topic: "orders", FileBytes: 1 << 20}
		for partition, versions := range c.versions {
			for i, version := range versions {
				record := kafka.Record{Offset: int64(i), Time: time.Now(), Key: []byte("o1"), Value: fmt.Appendf(nil, versionedEvent, version)}
				if _, _, err := w.Put(kafka.Range{Partition: int32(partition), From: record.Offset, To: record.Offset + 1}, &oneRecord{record}); err != nil {
					t.Fatal(err)
				}
			}
		}
		out, err := (&Request{Args: []string{dir}}).Run(t.Context(), nil)
		if err != nil {
			t.Fatal(err)
		}
		found, counts := map[string]int{}, out.Families[0].Counts
		for _, f := range out.Findings {
			found[f.Rule]++
		}
		got := []int{found["envelope/version-gap"], found["envelope/version-order"], counts["invalid"], counts["events"]}
		if want := []int{c.gaps, c.spread, c.gaps, len(slices.Concat(c.versions...))}; !slices.Equal(got, want) {
			t.Errorf("%v: got the gaps, warnings, invalid events and events %v, want %v", c.versions, got, want)
		}
	}
}
