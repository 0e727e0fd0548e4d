package records

//lint:file-ignore SA1019 the deprecated functions of ci are released, and must keep working

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/evctl/evctl/ci"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
)

// rows reads a Parquet file from a row on, as lines of JSON.
func rows(file []byte, from int64) (string, error) {
	var lines strings.Builder
	next, err := records.Parquet(bytes.NewReader(file), int64(len(file)), from)
	for err == nil {
		var r envelope.Record
		if r, err = next(); err == nil {
			lines.Write(append(r.Text, '\n'))
		}
	}
	if err == io.EOF {
		err = nil
	}
	return lines.String(), err
}

// parquetFiles are those that pyarrow and DuckDB have written, see make.py.
func parquetFiles(t testing.TB) []string {
	files, err := filepath.Glob("testdata/parquet/*.parquet")
	if err != nil || len(files) < 15 {
		t.Fatalf("%d files, %v", len(files), err)
	}
	return files
}

func TestParquet(t *testing.T) {
	for _, name := range parquetFiles(t) {
		file, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		kind, _, _ := strings.Cut(filepath.Base(name), "-")
		want, err := os.ReadFile(filepath.Join("testdata/parquet", kind+".ndjson"))
		if err != nil {
			t.Fatal(err)
		}
		lines := strings.SplitAfter(string(want), "\n")
		for from := range lines {
			if got, err := rows(file, int64(from)); err != nil || got != strings.Join(lines[from:], "") {
				t.Errorf("%s from row %d: %v\n got %s\nwant %s", name, from, err, got, strings.Join(lines[from:], ""))
				break
			}
		}
		for end := range len(file) { // cut short anywhere it has no footer
			if got, err := rows(file[:end], 0); err == nil {
				t.Fatalf("%s, cut at %d, was read as %s", name, end, got)
			}
		}
	}
}

// Pages that were summed are held against their sum.
func TestParquetChecksum(t *testing.T) {
	file, err := os.ReadFile("testdata/parquet/events-none-1.parquet")
	if err != nil {
		t.Fatal(err)
	}
	file[bytes.Index(file, []byte("order.paid"))] ^= 1
	if _, err := rows(file, 0); err == nil || !strings.Contains(err.Error(), "row group 1: column event_type: page at byte") || !strings.HasSuffix(err.Error(), "checksum mismatch") {
		t.Errorf("got %v", err)
	}
}

// A run takes rows where others take bytes, and says so.
func TestValidateParquet(t *testing.T) {
	file := "testdata/parquet/events-snappy-1.parquet"
	info, err := os.Stat(file)
	if err != nil {
		t.Fatal(err)
	}
	run := func(v ci.Validation) (events int, notes string) {
		t.Helper()
		v.Role = envelope.Writer()
		v.Inputs = []ci.Events{{Name: file, Size: info.Size(), Open: func() (io.ReadCloser, error) { return os.Open(file) }}}
		r, err := ci.Validate(context.Background(), nil, v)
		if err != nil || len(r.Findings) > 0 {
			t.Fatalf("%v, %v", err, r.Findings)
		}
		return r.Families[0].Counts["events"], strings.Join(r.Notes, "\n")
	}
	if n, _ := run(ci.Validation{}); n != 6 {
		t.Errorf("%d events, want 6", n)
	}
	if n, notes := run(ci.Validation{Limit: 5}); n != 5 || !strings.Contains(notes, "was checked up to row 5: resume with --offset 5") {
		t.Errorf("%d events, want 5; %s", n, notes)
	}
	if n, _ := run(ci.Validation{Offset: 5}); n != 1 {
		t.Errorf("%d events behind the fifth, want 1", n)
	}
	if n, _ := run(ci.Validation{Sample: 4}); n != 2 {
		t.Errorf("%d events, want one in four of 6", n)
	}
}

func piped(name, text string) ci.Events {
	return ci.Events{Name: name, Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }}
}

func fileText(t *testing.T, name string) string {
	text, err := os.ReadFile("testdata/parquet/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestParquetThroughAPipe(t *testing.T) {
	t.Setenv("TMPDIR", t.TempDir())
	whole := fileText(t, "events-snappy-1.parquet")
	r, err := ci.Validate(t.Context(), nil, ci.Validation{Offset: 2, Inputs: []ci.Events{piped("stdin", whole)}})
	if err != nil || len(r.Findings) > 0 || r.Families[0].Counts["events"] != 4 {
		t.Errorf("got %+v, %v", r, err)
	}
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	io.WriteString(w, whole)
	w.Close()
	for want, text := range map[string]string{"parquet: ": whole[:100], "pass an uncompressed Parquet file": packed.String()} {
		if _, err := ci.Validate(t.Context(), nil, ci.Validation{Inputs: []ci.Events{piped("stdin", text)}}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	if left, _ := os.ReadDir(os.TempDir()); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}

func TestForksOfParquet(t *testing.T) {
	edited := strings.Replace(fileText(t, "events.ndjson"), `"producer":"`, `"producer":"x`, 1)
	r, err := ci.Forks(t.Context(), config.Default(), piped("a", edited), piped("b", fileText(t, "events-snappy-1.parquet")), ci.MessageType{})
	if err != nil || len(r.Findings) != 1 || r.Findings[0].Position.String() != "b:1:1" || r.Families[0].Counts["aggregate-versions"] != 6 {
		t.Errorf("got %+v, %v", r, err)
	}
}

// Each byte of a file in turn is made another: nothing panics, and no claim makes
// the reader take memory for what is not there.
func TestParquetTrustsNoByte(t *testing.T) {
	for _, name := range []string{"events-delta", "columns-duckdb"} {
		file, err := os.ReadFile("testdata/parquet/" + name + ".parquet")
		if err != nil {
			t.Fatal(err)
		}
		read, most := 0, uint64(0)
		for i := range file {
			for _, other := range []byte{0xff, file[i] ^ 1} {
				was := file[i]
				file[i] = other
				before := allocated()
				if head(file, 1000) == nil {
					read++
				}
				most = max(most, allocated()-before)
				file[i] = was
			}
		}
		if most > 8<<20 || read == 0 || read == 2*len(file) {
			t.Errorf("%s: %d of %d changes go unnoticed, one read takes %d bytes", name, read, 2*len(file), most)
		}
	}
}

// allocated is how many bytes were ever allocated.
func allocated() uint64 {
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return m.TotalAlloc
}

// head reads the first rows.
func head(file []byte, count int) error {
	next, err := records.Parquet(bytes.NewReader(file), int64(len(file)), 0)
	for i := 0; err == nil && i < count; i++ {
		_, err = next()
	}
	if err == io.EOF {
		return nil
	}
	return err
}

// FuzzParquet holds the reader to its limits, whatever the bytes: no panic, whole
// lines of JSON, and no more memory than a page of the file may take.
func FuzzParquet(f *testing.F) {
	for _, name := range parquetFiles(f) {
		file, err := os.ReadFile(name)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(file, uint8(0))
	}
	f.Fuzz(func(t *testing.T, file []byte, from uint8) {
		next, err := records.Parquet(bytes.NewReader(file), int64(len(file)), int64(from))
		for range 1000 {
			if err != nil {
				return
			}
			var r envelope.Record
			if r, err = next(); err == nil && (len(r.Text) < 2 || r.Text[0] != '{' || r.Text[len(r.Text)-1] != '}') {
				t.Fatalf("a row became %s", r.Text)
			}
		}
	})
}
