package validate

import (
	"bufio"
	"slices"
	"strings"
	"testing"
)

func TestReaderSelection(t *testing.T) {
	untyped := &opener{}
	typed := &opener{messages: MessageType{File: "event.proto"}, toJSON: func(b []byte) ([]byte, error) { return b, nil }}
	for _, c := range []struct {
		opener        *opener
		name, content string
		want          reader
	}{
		{untyped, "a.ndjson", "{}", jsonReader{}},
		{untyped, "stdin", "", jsonReader{}},
		{untyped, "a.ndjson", "PAR1", parquetReader{}},
		{untyped, "a.parquet", "{}", jsonReader{}},
		{untyped, "A.BINPB.GZ", "", protobufReader{}},
		{typed, "stdin", "{}", protobufReader{}},
		{typed, "a.pb", "PAR1", parquetReader{}},
		{typed, "a.jsonl.zst", "", jsonReader{}},
		{typed, "a.avro", "", jsonReader{}},
	} {
		f := &inputFile{opener: c.opener, Input: Input{Name: c.name}, sequential: bufio.NewReader(strings.NewReader(c.content))}
		if got := readerFor(f); got != c.want {
			t.Errorf("%s with %q (message type %q): got %T, want %T", c.name, c.content, c.opener.messages.File, got, c.want)
		}
		if rest, _ := f.sequential.ReadString(0); rest != c.content {
			t.Errorf("%s: selection left %q of %q", c.name, rest, c.content)
		}
	}
}

func TestEachExtensionHasOneReader(t *testing.T) {
	all := Extensions(MessageType{File: "event.proto"})
	if len(slices.Compact(slices.Clone(all))) != len(all) {
		t.Errorf("duplicates in %v", all)
	}
	for _, ext := range all {
		if formatExt("a"+ext) != ext {
			t.Errorf("no file name has the extension %q", ext)
		}
	}
}
