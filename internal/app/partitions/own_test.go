package partitions

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

var storeVersion = flag.Bool("store-version", false, "write the test data of the present format version; for a new version only")

// queue is a Source that ends with err, or else io.EOF.
type queue struct {
	records []kafka.Record
	err     error
}

func (q *queue) Next() (r kafka.Record, err error) {
	if len(q.records) > 0 {
		r, q.records = q.records[0], q.records[1:]
		return r, nil
	}
	if q.err != nil {
		return r, q.err
	}
	return r, io.EOF
}

func ownWriter(t testing.TB, dir string, fileBytes int64) *Writer {
	b, err := bucket.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	return &Writer{Bucket: b, Topic: "orders", TopicID: "id", FileBytes: fileBytes}
}

func putAll(t testing.TB, w *Writer, from, to int64, records []kafka.Record) {
	t.Helper()
	for q := (&queue{records: records}); from < to; {
		f, _, err := w.Put(kafka.Range{From: from, To: to}, q)
		if err != nil {
			t.Fatal(err)
		}
		from = f.Next
	}
}

func onlyPartition(t testing.TB, w *Writer) *Partition {
	t.Helper()
	a, err := List(w.Bucket, ".")
	if err != nil || len(a.Partitions) != 1 || len(a.Other) > 0 {
		t.Fatalf("listed %+v, %v", a, err)
	}
	return a.Partitions[0]
}

func drainOwn(p *Partition, from int64) (records []kafka.Record, errs error) {
	r := p.Read(p.Files, from)
	defer r.Close()
	for {
		switch record, err := r.Next(); err {
		case io.EOF:
			return records, errs
		case nil:
			records = append(records, record)
		default:
			errs = errors.Join(errs, err)
		}
	}
}

// awkward has what backup tools have lost.
func awkward() []kafka.Record {
	empty := []byte{}
	return []kafka.Record{
		{Offset: 3, Time: time.UnixMilli(1772357400000), Key: []byte("k"), Value: []byte("\x00\xff\n")},
		{Offset: 4, Time: time.UnixMilli(1772357300000)},
		{Offset: 5, Time: time.UnixMilli(-1), Key: empty, Value: empty},
		{Offset: 9, Time: time.UnixMilli(1772357500000), Key: []byte("k"), Headers: []kafka.Header{
			{Key: "b", Value: []byte("1")}, {Key: "a"}, {Key: "b", Value: empty}, {Key: ""}, {Key: "b", Value: []byte("1")}}},
	}
}

func numbered(from, to int64) (records []kafka.Record) {
	for i := from; i < to; i++ {
		records = append(records, kafka.Record{Offset: i, Time: time.UnixMilli(1000 + i), Value: fmt.Append(nil, i)})
	}
	return records
}

func TestOwnStoredVersionsStayReadable(t *testing.T) {
	if *storeVersion {
		w := ownWriter(t, fmt.Sprint("testdata/version", version), 1<<20)
		putAll(t, w, 3, 12, awkward())
		putAll(t, w, 20, 22, nil)
		if err := errors.Join(w.Begin(0, 3), w.AcceptLoss(0, Hole{From: 12, To: 20}, "an outage")); err != nil {
			t.Fatal(err)
		}
	}
	for v := 1; v <= version; v++ {
		p := onlyPartition(t, ownWriter(t, fmt.Sprint("testdata/version", v), 0))
		if got, err := drainOwn(p, 0); err != nil || !reflect.DeepEqual(got, awkward()) {
			t.Errorf("version %d: read %v, %v", v, got, err)
		}
		about, err := p.About(p.Files[1])
		if holes := p.Holes(); err != nil || about.TopicID != "id" || !reflect.DeepEqual(holes, []Hole{{12, 20, true}}) {
			t.Errorf("version %d: holes %v, %+v, %v", v, holes, about, err)
		}
	}
}

func TestOwnKeepsEveryByte(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	some := func(most int) []byte {
		if random.IntN(5) == 0 {
			return nil
		}
		b := make([]byte, random.IntN(most)*random.IntN(2))
		for i := range b {
			b[i] = byte(random.Uint32())
		}
		return b
	}
	var want []kafka.Record
	for offset := int64(0); offset < 40_000; offset += 1 + random.Int64N(2) {
		r := kafka.Record{Offset: offset, Time: time.UnixMilli(random.Int64N(1 << 41)), Key: some(20), Value: some(400)}
		for range random.IntN(4) {
			r.Headers = append(r.Headers, kafka.Header{Key: string(some(30)), Value: some(60)})
		}
		want = append(want, r)
	}
	for _, fileBytes := range []int64{100 << 10, 1 << 30} {
		w := ownWriter(t, t.TempDir(), fileBytes)
		putAll(t, w, 0, 40_005, want)
		p := onlyPartition(t, w)
		got, err := drainOwn(p, 0)
		if _, next := p.Span(); err != nil || !reflect.DeepEqual(got, want) || next != 40_005 || len(p.Holes()) > 0 || (len(p.Files) > 1) != (fileBytes < 1<<30) {
			t.Errorf("files of %d bytes: %d of %d records in %d files up to %d, %v", fileBytes, len(got), len(want), len(p.Files), next, err)
		}
	}
}

func TestOwnOverlapsHolesAndTimes(t *testing.T) {
	w := ownWriter(t, t.TempDir(), 1<<20)
	for _, r := range [][2]int64{{5, 9}, {5, 12}, {8, 20}, {9, 10}, {100, 110}} {
		putAll(t, w, r[0], r[1], numbered(r[0], r[1]))
	}
	if err := errors.Join(w.Begin(0, 2), w.AcceptLoss(0, Hole{From: 30, To: 40}, "")); err != nil {
		t.Fatal(err)
	}
	p := onlyPartition(t, w)
	if got, err := drainOwn(p, 7); err != nil || !reflect.DeepEqual(got, append(numbered(7, 20), numbered(100, 110)...)) {
		t.Errorf("read %v, %v", got, err)
	}
	if got := p.Holes(); !reflect.DeepEqual(got, []Hole{{2, 5, false}, {20, 30, false}, {30, 40, true}, {40, 100, false}}) {
		t.Errorf("holes %v", got)
	}
	if got := p.Between(time.UnixMilli(1019), time.UnixMilli(1100)); len(got) != 1 || got[0].First != 8 {
		t.Errorf("by time: %v", got)
	}
}

// Two copies of a compacted topic lack different records.
func TestOwnOverlapsAreMerged(t *testing.T) {
	w, all := ownWriter(t, t.TempDir(), 1<<20), numbered(0, 8)
	putAll(t, w, 0, 6, []kafka.Record{all[0], all[2], all[3]})
	putAll(t, w, 0, 3, all[1:3])
	putAll(t, w, 3, 8, all[3:])
	if got, err := drainOwn(onlyPartition(t, w), 0); err != nil || !reflect.DeepEqual(got, all) {
		t.Errorf("read %v, %v", got, err)
	}
}

func TestOwnKeepsWhatCameBeforeAFailure(t *testing.T) {
	w, cut := ownWriter(t, t.TempDir(), 1<<20), errors.New("cut")
	for _, q := range []*queue{{nil, cut}, {numbered(0, 3), cut}} {
		if _, _, err := w.Put(kafka.Range{To: 10}, q); err != cut {
			t.Fatal(err)
		}
	}
	if p := onlyPartition(t, w); len(p.Files) != 1 || p.Files[0].Next != 3 {
		t.Errorf("stored %v", p.Files)
	}
}

// storedFile returns the file of version 1 that has records.
func storedFile(t testing.TB) (name string, content []byte) {
	p := onlyPartition(t, ownWriter(t, "testdata/version1", 0))
	content, err := os.ReadFile(p.Address(p.Files[0]))
	if err != nil {
		t.Fatal(err)
	}
	return p.Files[0].Name, content
}

func readAs(t testing.TB, dir, name string, content []byte) ([]kafka.Record, error) {
	file := filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, content, 0o600)); err != nil {
		t.Fatal(err)
	}
	return drainOwn(onlyPartition(t, ownWriter(t, dir, 0)), 0)
}

func TestOwnRefusesOtherFiles(t *testing.T) {
	name, content := storedFile(t)
	newer := bytes.Replace(content, []byte(noteVersion+"\x18\x011"), []byte(noteVersion+"\x18\x019"), 1)
	if _, err := readAs(t, t.TempDir(), name, newer); !errors.Is(err, ErrNewer) || !strings.Contains(err.Error(), "version 9") {
		t.Errorf("a newer version: %v", err)
	}
	for _, renamed := range []string{strings.Replace(name, "12-", "13-", 1), strings.Replace(name, "=0", "=1", 1), strings.Replace(name, "-177", "-166", 1)} {
		if _, err := readAs(t, t.TempDir(), renamed, content); err == nil || !strings.Contains(err.Error(), filepath.Base(renamed)) {
			t.Errorf("%s: %v", renamed, err)
		}
	}
}

func TestOwnDamageIsAnErrorOrHarmless(t *testing.T) {
	name, content := storedFile(t)
	dir := t.TempDir()
	for i := range content {
		damaged := bytes.Clone(content)
		damaged[i] ^= 1 << (i % 8)
		if got, err := readAs(t, dir, name, damaged); err == nil && !reflect.DeepEqual(got, awkward()) {
			t.Errorf("byte %d: read %v", i, got)
		}
		if _, err := readAs(t, dir, name, content[:i]); err == nil {
			t.Errorf("the first %d bytes pass", i)
		}
	}
}

func FuzzOwn(f *testing.F) {
	name, content := storedFile(f)
	f.Add(content)
	f.Fuzz(func(t *testing.T, content []byte) { _, _ = readAs(t, t.TempDir(), name, content) })
}
