// Package records is internal to evctl: it opens plain files, compressed files and Avro
// object container files of events. A file's first bytes decide its kind, and its name
// does not. The records of a container are read as lines of JSON, so that line 7 of a.avro
// is its seventh record.
//
// Call [Open] and hand its Reader to envelope.Checker.Read, which cuts it into
// events; or [Unpack], and [Messages] for length-delimited Protobuf, or [Parquet].
// The package judges no event; package envelope does not import it, so that a
// producer carries no decompressor.
//
// Each binary record is converted to JSON. A payload of bytes or text that holds a JSON object
// becomes that object.
//
//   - In Avro and Parquet, timestamps and dates become RFC 3339 strings, and bytes become base64.
//     An occurred_at of a timestamp type is cut to milliseconds. A null field is absent at any
//     depth, but nulls in lists and maps remain. An Avro union becomes the value of its branch.
//   - A Protobuf message becomes ProtoJSON with its declared field names, with integers as numbers
//     and times in milliseconds. Unset and undeclared fields are omitted. A payload that is a
//     message becomes plain ProtoJSON, in which 64-bit integers are strings.
package records

import (
	"bufio"
	"bytes"
	"compress/bzip2"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/snappy"
	"github.com/klauspost/compress/zstd"

	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// maxWindow bounds the memory that a zstd stream may ask for, in bytes. It is
// what zstd --long=27 writes, and what its own tool reads unasked.
const maxWindow = 128 << 20

// What the formats begin with: RFC 1952 section 2.3.1, RFC 8878 section 3.1,
// Avro 1.12 "Object Container Files", Parquet 2.11 "File format".
var (
	gzipMagic = []byte{0x1f, 0x8b}
	zstdMagic = []byte{0x28, 0xb5, 0x2f, 0xfd}
	avroMagic = []byte{'O', 'b', 'j', 1}

	snappyMagic  = []byte("\xff\x06\x00\x00sNaPpY") // the framing format
	xerialMagic  = []byte("\x82SNAPPY\x00")         // the stream of snappy-java
	bzip2Magic   = []byte("BZh")
	parquetMagic = []byte("PAR1")
)

// Open returns a reader of what r holds, unpacked, and converted to UTF-8 if it
// starts with a UTF-16 byte order mark. Streams of several members or
// frames are read to the end. Close releases what unpacking needs, and leaves r
// open.
func Open(r io.Reader) (io.ReadCloser, error) {
	unpacked, err := Unpack(r)
	if err != nil {
		return nil, err
	}
	ahead := bufio.NewReaderSize(unpacked, readAhead)
	if begins(ahead, parquetMagic) {
		return nil, errors.Join(errors.New("parquet: the file cannot be read as a stream: pass an uncompressed Parquet file"), unpacked.Close())
	}
	if !begins(ahead, avroMagic) {
		text, err := textenc.NewReader(ahead)
		if err != nil {
			return nil, errors.Join(err, unpacked.Close())
		}
		return readCloser{text, unpacked}, nil
	}
	lines, err := openContainer(ahead)
	if err == nil && lines.schema.Kind != avro.Record {
		err = fmt.Errorf("header: the schema has type %s, but events must be records", lines.schema)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("avro: %w", err), unpacked.Close())
	}
	return readCloser{named{lines, "avro"}, unpacked}, nil
}

// IsPlain reports whether Open gives the bytes of a file as they are.
func IsPlain(file io.ReaderAt) bool {
	var first [10]byte
	n, _ := file.ReadAt(first[:], 0)
	return n >= 4 && !textenc.HasWideMark(first[:4]) && !slices.ContainsFunc([][]byte{gzipMagic, zstdMagic, snappyMagic, xerialMagic, bzip2Magic, avroMagic, parquetMagic},
		func(magic []byte) bool { return bytes.HasPrefix(first[:], magic) })
}

// readAhead bounds the bytes read at once.
const readAhead = 1 << 16

type readCloser struct {
	io.Reader
	io.Closer
}

// begins tells from as few bytes as decide it, for more may not come.
func begins(r *bufio.Reader, magic []byte) bool {
	for n := 1; n <= len(magic); n++ {
		if ahead, _ := r.Peek(n); !bytes.Equal(ahead, magic[:n]) {
			return false
		}
	}
	return true
}

// Unpack is Open for what tells nothing by its first bytes, such as messages: it
// looks for compression alone.
func Unpack(packed io.Reader) (io.ReadCloser, error) {
	r := bufio.NewReaderSize(packed, readAhead)
	switch {
	case begins(r, gzipMagic):
		unpacked, err := gzip.NewReader(r)
		if err != nil {
			return nil, fmt.Errorf("gzip: %w", err)
		}
		return readCloser{named{unpacked, "gzip"}, unpacked}, nil
	case begins(r, zstdMagic):
		unpacked, err := zstd.NewReader(r, zstd.WithDecoderMaxWindow(maxWindow), zstd.WithDecoderMaxMemory(maxWindow), zstd.WithDecoderConcurrency(1))
		if err != nil {
			return nil, fmt.Errorf("zstd: %w", err)
		}
		return readCloser{named{unpacked, "zstd"}, unpacked.IOReadCloser()}, nil
	case begins(r, snappyMagic):
		return io.NopCloser(named{snappy.NewReader(r), "snappy"}), nil
	case begins(r, xerialMagic):
		return io.NopCloser(named{&xerial{r: r}, "snappy"}), nil
	case begins(r, bzip2Magic):
		return io.NopCloser(named{bzip2.NewReader(r), "bzip2"}), nil
	case begins(r, []byte("PK\x03\x04")), begins(r, []byte("\xfd7zXZ\x00")), begins(r, []byte("\x04\x22\x4d\x18")):
		return nil, errors.New("zip, xz and LZ4 are not supported: decompress the file, or pipe it to evctl validate -")
	}
	return io.NopCloser(r), nil
}

// named says in errors what could not be unpacked.
type named struct {
	io.Reader
	format string
}

func (n named) Read(p []byte) (int, error) {
	count, err := n.Reader.Read(p)
	if err != nil && err != io.EOF {
		err = fmt.Errorf("%s: %w", n.format, err)
	}
	return count, err
}
