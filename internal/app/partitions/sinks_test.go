package partitions_test

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hamba/avro/v2"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
)

type sinkFiles map[string]string

func listSink(t testing.TB, files sinkFiles) *partitions.Archive {
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if os.MkdirAll(filepath.Dir(name), 0o777) != nil || os.WriteFile(name, []byte(text), 0o666) != nil {
			t.Fatal("cannot write", name)
		}
	}
	b, err := bucket.Open(t.Context(), dir)
	if err != nil {
		t.Fatal(err)
	}
	a, err := partitions.List(b, ".")
	if err != nil {
		t.Fatal(err)
	}
	return a
}

// printSink gives each record as offset, time, key, value and headers, then what the last file lacks.
func printSink(p *partitions.Partition) string {
	var lines []string
	r := p.Read(p.Files, 0)
	defer r.Close()
	show := func(b []byte) string {
		if b == nil {
			return "null"
		}
		return string(b)
	}
	for {
		record, err := r.Next()
		if err == io.EOF {
			return strings.Join(append(lines, "lacks "+r.About().Lacks.String()), " | ")
		} else if err != nil {
			return strings.Join(append(lines, err.(*partitions.FileError).Err.Error()), " | ")
		}
		line := fmt.Sprintf("%d %s %s", record.Offset, show(record.Key), show(record.Value))
		if !record.Time.IsZero() {
			line += fmt.Sprint(" at ", record.Time.UnixMilli())
		}
		for _, h := range record.Headers {
			line += " " + h.Key + "=" + show(h.Value)
		}
		lines = append(lines, line)
	}
}

func b64(text string) string { return base64.StdEncoding.EncodeToString([]byte(text)) }

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

func zstdPacked(text string) string {
	w, _ := zstd.NewWriter(nil)
	return string(w.EncodeAll([]byte(text), nil))
}

func snappyJava(blocks ...string) string {
	out := []byte("\x82SNAPPY\x00\x00\x00\x00\x01\x00\x00\x00\x01")
	for _, text := range blocks {
		block := snappy.Encode(nil, []byte(text))
		out = append(binary.BigEndian.AppendUint32(out, uint32(len(block))), block...)
	}
	return string(out)
}

func avroFile(t testing.TB, schema string, datum any) string {
	header, _ := avro.Marshal(avro.MustParse(`{"type":"map","values":"string"}`), map[string]string{"avro.schema": schema})
	data, err := avro.Marshal(avro.MustParse(schema), datum)
	if err != nil {
		t.Fatal(err)
	}
	const sync = "0123456789abcdef"
	return "Obj\x01" + string(header) + sync + string(binary.AppendVarint([]byte{2}, int64(len(data)))) + string(data) + sync
}

// sample returns a file that pyarrow has written.
func sample(t testing.TB, name string) string {
	text, err := os.ReadFile(filepath.Join("testdata", name+".parquet"))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

type sinkCase struct {
	name  string
	files sinkFiles
	want  string
}

func sinkCases(t testing.TB) []sinkCase {
	const a, b, bare = `{"id":"o1","n":1}`, `{"id":"o2","n":2}`, "lacks offsets, timestamps, keys, headers"
	const pair = `{"type":"record","name":"H","fields":[{"name":"key","type":"string"},{"name":"value","type":"string"}]}`
	const bareJSON = bare + ", exact form"
	const long = "a key that has more bytes than its value"
	type object = map[string]any
	return []sinkCase{
		{"Confluent: offsets sort as numbers, across folders by time", sinkFiles{"t/year=2026/hour=09/t+0+10.json.gz": gzipped(b + "\n"), "t/year=2026/hour=10/t+0+9.json": "\ufeff" + a + "\r\n"},
			"9 null " + a + " | 10 null " + b + " | " + bareJSON},
		{"Confluent: strings and base64", sinkFiles{"t+0+0.json": fmt.Sprintf("%q\n", a), "t+0+1.json": fmt.Sprintf("%q\n", b64(b))}, "0 null " + a + " | 1 null " + b + " | " + bareJSON},
		{"Confluent: keys and headers in JSON", sinkFiles{"t+0+0.json": a + "\n" + b, "t+0+0.keys.json": `"abcd"` + "\n" + `"o2"`,
			"t+0+0.headers.json": `[{"key":"h","value":"1"},{"key":"h","value":null}]` + "\n" + `{"headers":[{"key":"g","value":"2"}]}`},
			"0 abcd " + a + " h=1 h=null | 1 o2 " + b + " g=2 | lacks offsets, timestamps, exact form"},
		{"Confluent: keys in base64", sinkFiles{"t+0+0.json": a, "t+0+0.keys.json": `"bzE="`}, "0 o1 " + a + " | lacks offsets, timestamps, headers, exact form"},
		{"Confluent: a decoded key", sinkFiles{"t+0+0.bin": a, "t+0+0.keys.avro": avroFile(t, `"long"`, 7)}, "0 7 " + a + " | lacks offsets, timestamps, headers, known encoding"},
		{"Confluent: keys and headers in Avro", sinkFiles{"t+0+0.avro": avroFile(t, `"bytes"`, []byte(a)), "t+0+0.keys.avro": avroFile(t, `"string"`, "abcd"),
			"t+0+0.headers.avro": avroFile(t, `{"type":"array","items":`+pair+`}`, []object{{"key": "h", "value": "1"}})}, "0 abcd " + a + " h=1 | lacks offsets, timestamps, exact form"},
		{"Confluent: Parquet", sinkFiles{"t+0+0.snappy.parquet": sample(t, "values"), "t+0+0.keys.snappy.parquet": sample(t, "keys"), "t+0+0.headers.snappy.parquet": sample(t, "headers")},
			"0 o1 " + a + " h=1 | lacks offsets, timestamps, original bytes, exact form"},
		{"Confluent: bytes with a line break", sinkFiles{"t+0+0.bin": "\x00\x00\x00\x00\x07a\nb\n\x00\x00\x00\x00\x07c\n", "t+0+0.keys.bin": "\"k\"\nnull\n"},
			"0 \"k\" \x00\x00\x00\x00\x07a\nb | 1 null \x00\x00\x00\x00\x07c | lacks offsets, timestamps, headers"},
		{"Confluent: too few keys", sinkFiles{"t+0+0.json": a + "\n" + b, "t+0+0.keys.json": `"k"`}, "0 k " + a + " | row 2: the file of keys has a different number of rows"},
		{"Confluent: too many keys", sinkFiles{"t+0+0.json": a, "t+0+0.keys.json": "1\n2"}, "0 1 " + a + " | row 2: the file of keys has a different number of rows"},
		{"Confluent: text with a line break", sinkFiles{"t+0+0.bin": "a\nb\n", "t+0+0.keys.json": `"k"`},
			"0 k a | row 2: the file of keys has a different number of rows; a .bin file cannot be read if its values or keys have line breaks"},
		{"Confluent: no values", sinkFiles{"t+0+0.headers.json": "[]", "t+0+0.keys.json": "1"}, "the file of values is missing beside it"},
		{"Aiven: the default", sinkFiles{"a-b-0-4.gz": gzipped(b64(a) + "\n\n" + b64(b))}, "4 null " + a + " | 5 null null | 6 null " + b + " | " + bare},
		{"Aiven: CSV with all fields", sinkFiles{"t-0-4.snappy": snappyJava("azE=,"+b64(a)+",4,17670", "00000000,aA==:MQ==;aA==:;\n,,7,1767000000001,")},
			"4 k1 " + a + " at 1767000000000 h=1 h= | 7 null null at 1767000000001 | lacks "},
		{"Aiven: CSV in another order, not encoded", sinkFiles{"t-0-4.zst": zstdPacked(a + ",1767000000000,azE=")}, "4 k1 " + a + " at 1767000000000 | lacks offsets, headers"},
		{"Aiven: a range written twice", sinkFiles{"t-0-0": "0," + b64(a) + "\n1," + b64(b), "t-0-1": "1," + b64(b)}, "0 null " + a + " | 1 null " + b + " | 1 null " + b + " | lacks timestamps, keys, headers"},
		{"Aiven: JSON lines", sinkFiles{"t-0-3.gz": gzipped(`{"headers":[{"key":"h","value":"1"}],"offset":3,"value":` + a + `,"key":"o1","timestamp":"2025-12-29T09:20:00.001Z"}` + "\n" +
			`{"headers":[],"offset":5,"value":null,"key":null,"timestamp":null}`)}, "3 o1 " + a + " at 1767000000001 h=1 | 5 null null | lacks exact form"},
		{"Aiven: a JSON array", sinkFiles{"t-0-0": "[\n{\"value\":" + a + "},\n{\"value\":" + b + "}\n]"}, "0 null " + a + " | 1 null " + b + " | " + bareJSON},
		{"Aiven: no envelope", sinkFiles{"t-0-0.jsonl": a + "\n" + b}, "0 null " + a + " | 1 null " + b + " | " + bareJSON},
		{"Aiven: compressed Parquet", sinkFiles{"t-0-3.gz": gzipped(sample(t, "wrapped"))}, "3 abcd null at 1767000000000 | 4 null " + a + " at 1767000000001 h=1 | lacks exact form"},
		{"Aiven: Avro", sinkFiles{"t-0-0.avro": avroFile(t, `{"type":"record","name":"R","fields":[{"name":"key","type":"bytes"},{"name":"value","type":`+pair+`}]}`,
			object{"key": []byte("k"), "value": object{"key": "a", "value": "b"}})}, `0 k {"key":"a","value":"b"} | lacks offsets, timestamps, headers, original bytes`},
		{"Aiven: a late record", sinkFiles{"09/t-0-0": "0," + b64(a) + "\n2," + b64(a), "10/t-0-1": "1," + b64(b)},
			"0 null " + a + " | 2 null " + a + " | 1 null " + b + " | lacks timestamps, keys, headers, order"},
		{"Aiven: a range written twice, into two folders", sinkFiles{"09/t-0-0": "0," + b64(a) + "\n1," + b64(b), "10/t-0-1": "1," + b64(b)},
			"0 null " + a + " | 1 null " + b + " | 1 null " + b + " | lacks timestamps, keys, headers"},
		{"Aiven: other records at the same offsets", sinkFiles{"t-0-0": "0," + b64(a) + "\n1," + b64(a), "t-0-1": "1," + b64(b)},
			"0 null " + a + " | 1 null " + a + " | 1 null " + b + " | lacks timestamps, keys, headers"},
		{"Aiven: other records in the file after the next", sinkFiles{"09/t-0-0": "0," + b64(a) + "\n1," + b64(a) + "\n2," + b64(a), "10/t-0-1": "1," + b64(a), "10/t-0-2": "2," + b64(b)},
			"0 null " + a + " | 1 null " + a + " | 2 null " + a + " | 1 null " + a + " | 2 null " + b + " | lacks timestamps, keys, headers, order"},
		{"Aiven: an offset twice in a file", sinkFiles{"t-0-0": "0," + b64(a) + "\n0," + b64(b)}, "0 null " + a + " | row 2: offset 0 follows offset 0"},
		{"Aiven: CSV with CRLF", sinkFiles{"t-0-4": b64(a) + ",4\r\n"}, "4 null " + a + " | lacks timestamps, keys, headers"},
		{"Confluent: bytes that end in a carriage return", sinkFiles{"t+0+0.bin": "a\r\n\nb\r", "t+0+0.keys.bin": "k\r\n\r\n\n"},
			"0 k\r a\r | 1 \r  | 2  b\r | lacks offsets, timestamps, headers"},
		{"Confluent: JSON with CRLF beside bytes", sinkFiles{"t+0+0.bin": a, "t+0+0.keys.json": "null\r\n", "t+0+0.headers.json": "[]\r\n"},
			"0 null " + a + " | lacks offsets, timestamps, exact form"},
		{"Aiven: a topic that was created again", sinkFiles{"09/t-0-0": "0," + b64(a), "10/t-0-0": "0," + b64(b)},
			"0 null " + a + " | 0 null " + b + " | lacks timestamps, keys, headers, order"},
		{"Aiven: a key that is longer than the value", sinkFiles{"t-0-0": b64(long) + "," + b64(`{"event_id":1}`)}, "0 " + long + ` {"event_id":1} | lacks offsets, timestamps, headers`},
		{"Aiven: either cell may be the value", sinkFiles{"t-0-0": b64(long) + "," + b64("on")}, "0 on " + long + " | lacks offsets, timestamps, headers, known encoding"},
		{"Aiven: a short timestamp before the offset", sinkFiles{"t-0-4": "1767000000,4," + b64(a)}, "4 null " + a + " at 1767000000 | lacks keys, headers"},
		{"Aiven: all keys of a file are encoded alike", sinkFiles{"t-0-0": `{"key":"bzE=","value":` + a + "}\n" + `{"key":"bzI=","value":null}`},
			"0 o1 " + a + " | 1 o2 null | lacks offsets, timestamps, headers, exact form"},
		{"Aiven: all values of a file are encoded alike", sinkFiles{"t-0-0": `{"value":"` + b64(a) + `"}` + "\n" + `{"value":"` + b64("plain") + `"}`},
			"0 null " + a + " | 1 null plain | " + bareJSON},
		{"Aiven: a key that may be encoded", sinkFiles{"t-0-0": `{"key":"azE=","value":` + a + "}"}, "0 azE= " + a + " | lacks offsets, timestamps, headers, known encoding, exact form"},
		{"Aiven: no values", sinkFiles{"t-0-0": `{"key":"k","offset":0}`}, "the file has no values: add value to the sink's format.output.fields"},
		{"Aiven: a cut row", sinkFiles{"t-0-0": `{"value":1}` + "\n" + `{"value":{"a"`}, "0 null 1 | row 2: want a JSON object with a value, as in the first row"},
		{"Aiven: a cut file", sinkFiles{"t-0-0.gz": gzipped(b64(a))[:20]}, "gzip: unexpected EOF"},
	}
}

func TestSinksAreRead(t *testing.T) {
	for _, c := range sinkCases(t) {
		a := listSink(t, c.files)
		if len(a.Partitions) != 1 || len(a.Other) > 0 {
			t.Errorf("%s: %d partitions, and other files %v", c.name, len(a.Partitions), a.Other)
		} else if got := printSink(a.Partitions[0]); got != c.want {
			t.Errorf("%s:\n got %q\nwant %q", c.name, got, c.want)
		}
	}
}

func TestRowsShareTheirMemory(t *testing.T) {
	const rows = 5000
	p := listSink(t, sinkFiles{"t+0+0.bin": strings.Repeat("value\n", rows)}).Partitions[0]
	read := 0
	allocations := testing.AllocsPerRun(1, func() {
		r := p.Read(p.Files, 0)
		defer r.Close()
		for _, err := r.Next(); err == nil; _, err = r.Next() {
			read++
		}
	})
	if read < rows || allocations > rows/2 {
		t.Errorf("%v allocations for %d rows, of which %d were read", allocations, rows, read)
	}
}

func TestNamesOfSinks(t *testing.T) {
	for names, want := range map[string]string{
		"eu/t/partition=0/t+0+0.json us/t/partition=0/t+0+0.json":             "t/0:1 t/0:1",
		"t/2026/03/01/t+1+0.avro t/2026/03/02/t+1+9.avro":                     "t/1:2",
		"t/kind=a/t+0+0.json t/kind=b/t+0+1.json":                             "t/0:2:interleaved",
		"a.b-c-0000000002-00000000000000000007.gz x/a.b-c-2-9.gz":             "a.b-c/2:1 a.b-c/2:1",
		"dt=2026-03-01/t-0-0.gz dt=2026-03-02/t-0-20260301.gz":                "t/0:2",
		"t-2026-10-11.json t-2026-10.jsonl t-0-5-20260301.gz t-1-2.c":         "",
		"tombstone/t+0+0.keys.json .t+0+0.json.crc t+0+0.json.tmp t+0+x.json": "",
	} {
		files := sinkFiles{}
		for name := range strings.FieldsSeq(names) {
			files[name] = ""
		}
		var got []string
		for _, p := range listSink(t, files).Partitions {
			got = append(got, fmt.Sprintf("%s/%d:%d%s", p.Topic, p.Number, len(p.Files), map[bool]string{true: ":interleaved"}[p.Interleaved()]))
		}
		if strings.Join(got, " ") != want {
			t.Errorf("%s: got %q, want %q", names, got, want)
		}
	}
}

func FuzzSinkFile(f *testing.F) {
	for _, c := range sinkCases(f) {
		for _, text := range c.files {
			f.Add(text)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, p := range listSink(t, sinkFiles{"t-0-0": text, "t+0+0.json": text, "t+0+0.keys.bin": text, "t+0+0.headers.json": text}).Partitions {
			for _, p.Headers.Converter = range append(partitions.HeaderConverters(), "") {
				for _, p.Headers.Inserted = range [][]string{nil, {"h"}} {
					printSink(p)
				}
			}
		}
	})
}
