package partitions

import (
	"bufio"
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress/zstd"

	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// The sizes within a file. A writer holds one row group, compressed, and a reader one page of each column.
const (
	batchBytes     = 64 << 10 // handed to the Parquet writer at once
	rowGroupBytes  = 16 << 20 // before compression
	maxRowGroups   = 1024     // keeps the footer small however well the records compress
	maxRecordBytes = 100 << 20
	entryBytes     = 16 // counted for each record and header, so that empty ones fill a row group too
)

// row declares the columns. Plain encoding in version 1 pages is what every Parquet reader knows.
type row struct {
	Offset    int64  `parquet:"offset,plain"`
	Timestamp int64  `parquet:"timestamp,timestamp(millisecond),plain"`
	Key       []byte `parquet:"key,optional,plain"`
	Value     []byte `parquet:"value,optional,plain"`
	Headers   []struct {
		Key   string `parquet:"key,plain"`
		Value []byte `parquet:"value,optional,plain"`
	} `parquet:"headers,list"`
}

// A Writer adds files of the layout [Own] to the archive of one topic. It is safe for concurrent use.
type Writer struct {
	Bucket         bucket.Bucket
	Topic, TopicID string
	FileBytes      int64 // a file ends with the row group that reaches this size

	codec zstd.Codec
}

func (w *Writer) folder(partition int32, r role) string {
	dir := w.Topic
	if r == marksReached {
		dir += "/" + reachedFolder
	}
	return dir + "/partition=" + strconv.Itoa(int(partition))
}

// List returns the topic's partitions that have a file or a mark, by number. With a number it lists only that partition.
func (w *Writer) List(only ...int32) (map[int32]*Partition, error) {
	dirs := []string{w.Topic}
	if len(only) == 1 {
		dirs = []string{w.folder(only[0], marksReached), w.folder(only[0], holdsRecords)}
	}
	var objects []bucket.Object
	for _, dir := range dirs {
		listed, err := w.Bucket.List(dir)
		if err != nil {
			return nil, err
		}
		objects = append(objects, listed...)
	}
	root := fullPath(w.Bucket.Address("."))
	found := map[int32]*Partition{}
	for _, p := range Group(w.Bucket, objects).Partitions {
		if p.ID == (ID{Own, root, w.Topic, p.Number}) {
			found[p.Number] = p
		}
	}
	return found, nil
}

// Begin records the offset at which the archive of a partition begins.
func (w *Writer) Begin(partition int32, offset int64) error {
	return w.mark(partition, File{First: offset, Next: offset, role: marksBegin}, "")
}

// Reach records that the archive of a partition has come to an offset.
func (w *Writer) Reach(partition int32, offset int64) error {
	return w.mark(partition, File{First: offset, Next: offset, role: marksReached}, "")
}

// AcceptLoss records that a hole will stay, and why.
func (w *Writer) AcceptLoss(partition int32, h Hole, reason string) error {
	return w.mark(partition, File{First: h.From, Next: h.To, role: marksLoss}, reason+"\n")
}

func (w *Writer) mark(partition int32, f File, content string) error {
	return w.Bucket.Put(func(out io.Writer) (string, error) {
		_, err := io.WriteString(out, content)
		return w.folder(partition, f.role) + "/" + ownName(f), err
	})
}

// A Source returns the records of a range in order, then io.EOF.
type Source interface{ Next() (kafka.Record, error) }

// Put stores one file that starts at r.From, and counts its records. The file reaches r.To if the
// source ends first. If the source fails, Put stores the records that came, and returns the error too.
func (w *Writer) Put(r kafka.Range, source Source) (stored File, records int64, err error) {
	f := &filling{File: File{First: r.From, Next: r.From, MinTime: time.UnixMilli(0), MaxTime: time.UnixMilli(0)}}
	var stopped error
	err = w.Bucket.Put(func(out io.Writer) (string, error) {
		f.start(out, &w.codec)
		for f.Size < w.FileBytes && f.groups < maxRowGroups && stopped == nil {
			var record kafka.Record
			if record, stopped = source.Next(); stopped == nil {
				stopped = fits(record)
			}
			if stopped == nil {
				if err := f.add(record, min(rowGroupBytes, w.FileBytes)); err != nil {
					return "", err
				}
			}
		}
		if stopped == io.EOF {
			f.Next, stopped = r.To, nil
		}
		if f.Next == f.First {
			return "", nil
		}
		f.Name = w.folder(r.Partition, holdsRecords) + "/" + ownName(f.File)
		return f.Name, f.finish(map[string]any{
			noteVersion: version, noteTopic: w.Topic, noteTopicID: w.TopicID, notePartition: r.Partition,
			noteFirst: f.First, noteNext: f.Next, noteRecords: f.records,
		})
	})
	if err != nil || f.Name == "" {
		return File{}, 0, cmp.Or(err, stopped)
	}
	return f.File, f.records, stopped
}

// fits refuses a record that the reader's limits would refuse.
func fits(r kafka.Record) error {
	if sizeOf(r) > maxRecordBytes || len(r.Headers) > maxHeaders {
		return fmt.Errorf("the record at offset %d exceeds the limit of %d bytes or %d headers", r.Offset, maxRecordBytes, maxHeaders)
	}
	return nil
}

func sizeOf(r kafka.Record) int64 {
	size := entryBytes + len(r.Key) + len(r.Value)
	for _, h := range r.Headers {
		size += entryBytes + len(h.Key) + len(h.Value)
	}
	return int64(size)
}

// A filling is a file that is being written. As a writer it counts the file's Size.
type filling struct {
	File
	out              *bufio.Writer
	parquet          *parquet.GenericWriter[row]
	batch            [colHeaderValue + 1][]parquet.Value
	batched, grouped int64 // bytes
	records, groups  int64
}

func (f *filling) Write(p []byte) (int, error) {
	f.Size += int64(len(p))
	return f.out.Write(p)
}

func (f *filling) start(out io.Writer, codec *zstd.Codec) {
	options := []parquet.WriterOption{parquet.Compression(codec), parquet.DataPageVersion(1), parquet.WriteBufferSize(0)}
	// Bounds would copy whole keys and values into the footer.
	for _, column := range [][]string{{"key"}, {"value"}, {"headers", "list", "element", "key"}, {"headers", "list", "element", "value"}} {
		options = append(options, parquet.SkipPageBounds(column...), parquet.SkipPageStatistics(column...))
	}
	f.out = bufio.NewWriterSize(out, 256<<10)
	f.parquet = parquet.NewGenericWriter[row](f, options...)
}

func (f *filling) add(r kafka.Record, groupBytes int64) error {
	entry := func(column int, v parquet.Value, repeats, defined int) {
		f.batch[column] = append(f.batch[column], v.Level(repeats, defined, column))
	}
	nullable := func(column int, b []byte, repeats, defined int) {
		if b == nil {
			entry(column, parquet.NullValue(), repeats, defined-1)
		} else {
			entry(column, parquet.ByteArrayValue(b), repeats, defined)
		}
	}
	entry(colOffset, parquet.Int64Value(r.Offset), 0, 0)
	entry(colTime, parquet.Int64Value(r.Time.UnixMilli()), 0, 0)
	nullable(colKey, r.Key, 0, 1)
	nullable(colValue, r.Value, 0, 1)
	for i, h := range r.Headers {
		entry(colHeaderKey, parquet.ByteArrayValue([]byte(h.Key)), min(i, 1), 1)
		nullable(colHeaderValue, h.Value, min(i, 1), 2)
	}
	if len(r.Headers) == 0 {
		entry(colHeaderKey, parquet.NullValue(), 0, 0)
		entry(colHeaderValue, parquet.NullValue(), 0, 0)
	}
	if f.records == 0 || r.Time.Before(f.MinTime) {
		f.MinTime = r.Time
	}
	if r.Time.After(f.MaxTime) {
		f.MaxTime = r.Time
	}
	size := sizeOf(r)
	f.Next, f.records, f.batched, f.grouped = r.Offset+1, f.records+1, f.batched+size, f.grouped+size
	if f.batched < batchBytes && f.grouped < groupBytes {
		return nil
	}
	if err := f.hand(); err != nil || f.grouped < groupBytes {
		return err
	}
	f.grouped, f.groups = 0, f.groups+1
	return f.parquet.Flush()
}

// hand passes the batch to the Parquet writer, which copies it.
func (f *filling) hand() error {
	for i, column := range f.parquet.ColumnWriters() {
		if _, err := column.WriteRowValues(f.batch[i]); err != nil {
			return err
		}
		f.batch[i] = f.batch[i][:0]
	}
	f.batched = 0
	return nil
}

func (f *filling) finish(notes map[string]any) error {
	for _, key := range slices.Sorted(maps.Keys(notes)) {
		f.parquet.SetKeyValueMetadata(key, fmt.Sprint(notes[key]))
	}
	return cmp.Or(f.hand(), f.parquet.Close(), f.out.Flush())
}
