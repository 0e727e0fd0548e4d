package validate

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/envelope/wire"
)

// A saved Avro or Protobuf record may hold any bytes, so neither its name nor its start
// tells it from a dump. A small input is therefore validated in both ways, on trial.

// attach makes the file the source of the stream: as one binary record, or else in its format.
func (f *inputFile) attach(stream *envelope.Stream) error {
	if data, ok := f.readSmall(); ok && f.isOneRecord(data) {
		f.attachRecord(data, stream)
		f.emptyRecord = len(data) == 0
		return nil
	}
	return readerFor(f).attach(f, stream)
}

// readSmall returns the whole input, if it may be one binary record. It consumes nothing.
func (f *inputFile) readSmall() (data []byte, ok bool) {
	limit := 4 * int64(f.maxBytes) // so that an oversized record is reported as such
	if f.try == nil || f.Size > limit {
		return nil, false
	}
	rest := f.sequential
	var seen bytes.Buffer
	var err error
	for err == nil && int64(seen.Len()) <= limit && f.mayBeOneRecord(seen.Bytes()) {
		if _, err = rest.Peek(1); err == nil {
			_, err = io.CopyN(&seen, rest, int64(rest.Buffered()))
		}
	}
	f.sequential = bufio.NewReader(io.MultiReader(bytes.NewReader(seen.Bytes()), remainder{rest, err}))
	return seen.Bytes(), err == io.EOF && (f.expectsBinary() || hasHeader(seen.Bytes()))
}

// A remainder continues a reader, unless an error has ended it.
type remainder struct {
	io.Reader
	err error
}

func (r remainder) Read(p []byte) (int, error) {
	if r.err != nil {
		return 0, r.err
	}
	return r.Reader.Read(p)
}

// mayBeOneRecord rules out an input by its start, since a pipe with a dump may never end.
func (f *inputFile) mayBeOneRecord(start []byte) bool {
	if _, err := wire.Parse(start); err == nil && !hasHeader(start) && len(start) > 0 && !f.expectsBinary() {
		return false
	}
	isPipeAtLineEnd := f.Size == 0 && bytes.HasSuffix(start, []byte("\n"))
	if !isPipeAtLineEnd || (protobufReader{}).accepts(f) {
		return true
	}
	parts := f.tryDump(f.try, start)
	return !parts.marked || parts.records < 2 || parts.valid == 0
}

func (o *opener) expectsBinary() bool { return o.binarySubject || o.toJSON != nil }

func hasHeader(data []byte) bool {
	frame, err := wire.Parse(data)
	return err == nil && frame.Format != wire.Bare
}

// isOneRecord decides between one record and a dump.
func (f *inputFile) isOneRecord(data []byte) bool {
	if len(data) == 0 {
		return !slices.Contains([]string{".ndjson", ".jsonl"}, formatExt(f.Name))
	}
	if json.Valid(data) && bytes.ContainsAny(data[:1], "{[") && len(data) > 2 {
		return false
	}
	if (protobufReader{}).accepts(f) {
		return !f.isDelimited(data)
	}
	isValid, parts := f.tryRecord(f.try, data), f.tryDump(f.try, data)
	endsLine := data[len(data)-1] == '\n'
	switch {
	case isValid:
		return !parts.allValid() || parts.records == 1 || !endsLine
	case f.hasDumpFormat(data):
		return false
	case parts.marked:
		isSeveral := parts.records > 1 && (endsLine || repeatsHeader(data))
		return parts.valid == 0 && !isSeveral
	}
	isLines := endsLine && parts.valid > 0 || parts.allValid() && parts.records > 1
	return !isLines || data[0] == '\n' // reading lines would drop that byte
}

// isDelimited decides between length-delimited messages and one record. The bytes of a
// message are often valid for a reader by chance, so a writer's verdict counts first.
func (f *inputFile) isDelimited(data []byte) bool {
	strict := f.tryDump(f.tryAsWriter, data)
	if data[0] == 0 && hasHeader(data) { // the zeros of an id are no lengths
		return strict.allValid() && !f.tryRecord(f.try, data)
	}
	if strict.complete && strict.valid > 0 { // even if the messages parse as one, which would hide their faults
		return true
	}
	if f.tryRecord(f.tryAsWriter, data) {
		return false
	}
	if strict.complete && (startsAlike(data) || f.tryDump(f.try, data).allValid()) {
		return true
	}
	if f.tryRecord(f.try, data) {
		return false
	}
	return strict.valid > 0 || startsAlike(data) || strict.complete && strict.records == 1 || f.hasDumpFormat(data)
}

// startsAlike reports whether data starts with two length-delimited messages that have the same first tag.
func startsAlike(data []byte) bool {
	next := records.Messages(bytes.NewReader(data), len(data))
	first, _ := next()
	if len(first.Text) == 0 {
		return false
	}
	tag := first.Text[0]
	second, _ := next()
	return bytes.HasPrefix(second.Text, []byte{tag})
}

// repeatsHeader reports whether a later line starts with the wire header of the first.
func repeatsHeader(data []byte) bool {
	frame, _ := wire.Parse(data)
	header := data[:len(data)-len(frame.Payload)]
	return bytes.Contains(data, slices.Concat([]byte("\n"), header))
}

// hasDumpFormat recognizes JSON text, containers and compressed files.
func (f *inputFile) hasDumpFormat(data []byte) bool {
	isNamedCompressed := formatExt(f.Name) != strings.ToLower(filepath.Ext(f.Name))
	isContainer := bytes.HasPrefix(data, []byte("Obj\x01")) && bytes.Contains(data, []byte("avro.schema"))
	if isNamedCompressed || isContainer || records.IsParquet(bytes.NewReader(data)) && bytes.HasSuffix(data, []byte("PAR1")) {
		return true
	}
	if unpacked := headOf(records.Unpack, data); len(unpacked) > 0 && !bytes.HasPrefix(data, unpacked) {
		return true
	}
	text := headOf(records.Open, data)
	isControl := func(c byte) bool { return c < ' ' && c != '\t' && c != '\r' && c != '\n' }
	return bytes.Contains(text, []byte(`{`)) && bytes.Contains(text, []byte(`":`)) && !slices.ContainsFunc(text, isControl)
}

// headOf returns the first bytes that open makes of data, if any.
func headOf(open func(io.Reader) (io.ReadCloser, error), data []byte) []byte {
	r, err := open(bytes.NewReader(data))
	if err != nil {
		return nil
	}
	defer r.Close()
	head, _ := io.ReadAll(io.LimitReader(r, 4096))
	return head
}

// attachRecord makes data the only record of the stream.
func (f *inputFile) attachRecord(data []byte, stream *envelope.Stream) {
	if stream.Framed = f.toJSON == nil || hasHeader(data); !stream.Framed {
		stream.JSON = f.toJSON
	}
	done := false
	stream.Records = func() (envelope.Record, error) {
		if done {
			return envelope.Record{}, io.EOF
		}
		done = true
		return envelope.Record{Text: append([]byte{}, data...), Line: 1}, nil // nil would be a tombstone
	}
}
