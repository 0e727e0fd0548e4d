package validate

import (
	"io"
	"os"
	"sync/atomic"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
)

// parquetReader reads each row of a Parquet file as an event.
type parquetReader struct{}

func (parquetReader) extensions(MessageType) []string { return []string{".parquet"} }

func (parquetReader) accepts(f *inputFile) bool {
	return isParquetFile(f) || records.BeginsParquet(f.sequential)
}

func isParquetFile(f *inputFile) bool { return f.random != nil && records.IsParquet(f.random) }

func (parquetReader) attach(f *inputFile, stream *envelope.Stream) (err error) {
	f.unit = "row"
	var file io.ReaderAt = countingReaderAt{f.random, &f.bytesRead}
	size := f.Size
	if !isParquetFile(f) {
		if file, size, err = spool(f); err != nil {
			return err
		}
	}
	if f.subject.Subject == "" {
		stream.JSON = restorePartitions(f.Name, true)
	}
	stream.Records, err = records.Parquet(file, size, stream.From)
	return err
}

// spool copies a pipe to a temporary file, because Parquet is read from its footer.
func spool(f *inputFile) (io.ReaderAt, int64, error) {
	file, err := os.CreateTemp("", "evctl-*.parquet")
	if err != nil {
		return nil, 0, err
	}
	f.decoder = tempFile{file}
	os.Remove(file.Name()) // where the system allows it, so that a kill leaves no file behind
	size, err := io.Copy(file, f.sequential)
	return file, size, err
}

// A tempFile is removed when it is closed.
type tempFile struct{ file *os.File }

func (t tempFile) Close() error {
	defer os.Remove(t.file.Name())
	return t.file.Close()
}

type countingReaderAt struct {
	io.ReaderAt
	total *atomic.Int64
}

func (c countingReaderAt) ReadAt(p []byte, at int64) (int, error) {
	n, err := c.ReaderAt.ReadAt(p, at)
	c.total.Add(int64(n))
	return n, err
}
