package validate

import (
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/envelope"
)

func binarySchemas(t *testing.T) *config.Config {
	dir := t.TempDir()
	for name, text := range map[string]string{
		"schemas/events/avro/1.avsc":   `{"type":"record","name":"A","fields":[{"name":"sku","type":"string"},{"name":"quantity","type":"int"}]}`,
		"schemas/events/fixed/1.avsc":  `{"type":"fixed","name":"F","size":12}`,
		"schemas/events/proto/1.proto": `syntax = "proto3"; message P { string id = 1; int64 grams = 2; }`,
	} {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	cfg := config.Default()
	cfg.Root, cfg.Registry.Dir, cfg.Registry.Name = dir, "schemas", "events"
	return cfg
}

func gzipped(text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.Write([]byte(text))
	w.Close()
	return out.String()
}

func TestOneRecordOrDump(t *testing.T) {
	const id = "\x00\x00\x00\x00\x01"
	const kcat = `{"topic":"t","partition":0,"offset":0,"payload":"\u0004x"}` + "\n"
	anyName := []string{"a.pb", "a.avro", "a.bin", "a.json", "stdin"}
	lines, delimited := anyName[1:], anyName[:1]
	type example struct {
		subject, data   string
		names           []string
		events, invalid int
	}
	examples := []example{
		{"avro", "\x02x\x0a", anyName, 1, 0},
		{"avro", "\x0aa\r\n b\x20", anyName, 1, 0},
		{"avro", id + "\x02x\x0a", anyName, 1, 0},
		{"avro", id + "\x0c\n" + id + "\x0a", anyName, 1, 0},
		{"avro", "\x20a\nb\nc\nd", anyName, 1, 1},
		{"avro", "\x02x\x08 ", anyName, 1, 1},
		{"avro", "", anyName, 1, 1},
		{"avro", "", []string{"a.ndjson"}, 0, 0},
		{"proto", "", anyName, 1, 0},
		{"proto", "\x0a\x03p_1\x10\x07", anyName, 1, 0},
		{"proto", "\x10\x07\x0a\x03p_\n", anyName, 1, 0},
		{"proto", "\x0a{" + strings.Repeat("a\n.", 41), anyName, 1, 0},
		{"proto", id + "\x00\x0a\x01a\x10\x0a", anyName, 1, 0},
		{"proto", "\x0a\x09abcdefgh\x78\x10\x01", anyName, 1, 0},
		{"proto", "\x0a\x0cabcdefghi\x02\x78\x01", anyName, 1, 0}, // a reader accepts the last bytes as a message
		{"proto", "\x0a\x0dabcdefghi\x02\x78\x01", anyName, 1, 1},
		{"proto", "\x0a\x10\x07", anyName, 1, 1},
		{"proto", "\x0a\x40a\nb\nc", anyName, 1, 1},

		{"avro", id + "\x02x\x08\n", lines, 1, 0},
		{"avro", id + "\x02x\x0a\n" + id + "\x04x\n" + id + "\x02x\x08\n", lines, 3, 1},
		{"avro", id + "\x04x\n" + id + "\x04x", lines, 2, 2},
		{"avro", "\x02x\x08\n\x04x\n", lines, 2, 1},
		{"avro", kcat + kcat, lines, 2, 2},
		{"avro", gzipped(kcat + kcat), lines, 2, 2},
		{"proto", id + "\x00\x10\x07\n" + id + "\x00\x10\n", lines, 2, 1},
		{"proto", "\x02\x10\x07\x01\x10", delimited, 2, 1},
		{"proto", "\x01\x10\x01\x10", delimited, 2, 2},
		// The lengths also parse as the tag of a string, which hides the first message's fault.
		{"proto", "\x0a\x0a\x09abcdefgh\x02\x10\x07", delimited, 2, 1},
	}
	for _, start := range []string{"{", "[", "\n", " \r\n", "\xef\xbb\xbf", "\xff\xfe", "\x1f\x8b", "\x28\xb5\x2f\xfd", "BZh", "PK\x03\x04", "Obj\x01", "PAR1", "\x00\x00", "\xc3\x01"} {
		data := (start + "\x81\n\x82\n\x83\n\x84\n\x85\n\x86\n\x87")[:13]
		examples = append(examples, example{"fixed", data[:12], anyName, 1, 0}, example{"fixed", data[:11], lines, 1, 1})
	}
	cfg := binarySchemas(t)
	for _, e := range examples {
		for i, name := range e.names {
			input := Input{Name: name, Size: int64(len(e.data)), Open: func() (io.ReadCloser, error) {
				return io.NopCloser(iotest.OneByteReader(strings.NewReader(e.data))), nil
			}}
			if name == "stdin" {
				input.Size = 0
			}
			o := Options{Subject: evctl.SchemaRef{Subject: e.subject}}
			if i%2 == 1 {
				o.Role = envelope.Reader(evctl.SchemaRef{})
			}
			out, err := Inputs(t.Context(), cfg, []Input{input}, o)
			if err != nil {
				t.Errorf("%s %q: %v", name, e.data, err)
				continue
			}
			if got := out.Families[0].Counts; got["events"] != e.events || got["invalid"] != e.invalid || got["unchecked"] > 0 {
				t.Errorf("%s %q: got %v, want %d events and %d invalid: %v", name, e.data, got, e.events, e.invalid, out.Findings)
			}
		}
	}
}

func TestDumpInAnOpenPipeIsNotAwaited(t *testing.T) {
	r, w := io.Pipe()
	defer w.Close()
	go w.Write([]byte(strings.Repeat(`{"topic":"t","partition":0,"offset":0,"payload":"\u0002x\u0008"}`+"\n", 3)))
	input := Input{Name: "stdin", Open: func() (io.ReadCloser, error) { return r, nil }}
	out, err := Inputs(t.Context(), binarySchemas(t), []Input{input}, Options{Subject: evctl.SchemaRef{Subject: "avro"}, Limit: 1})
	if err != nil || out.Families[0].Counts["events"] != 1 {
		t.Errorf("got %v, %v", out, err)
	}
}

// A failed export is empty too, and any proto3 message accepts 0 bytes.
func TestEmptyInputDoesNotPassInSilence(t *testing.T) {
	input := Input{Name: "stdin", Open: func() (io.ReadCloser, error) { return io.NopCloser(strings.NewReader("")), nil }}
	out, err := Inputs(t.Context(), binarySchemas(t), []Input{input}, Options{Subject: evctl.SchemaRef{Subject: "proto"}})
	if err != nil || len(out.Findings) != 1 || out.Findings[0].Rule != "envelope/nothing-checked" {
		t.Errorf("got %v, %v", out.Findings, err)
	}
}
