package eventdoc

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl"
)

var update = flag.Bool("update", false, "rewrite the expected results")

const cases = "testdata/documents.txtar"

func archive(t testing.TB) (*txtar.Archive, func(string) ([]byte, error)) {
	a, err := txtar.ParseFile(cases)
	if err != nil {
		t.Fatal(err)
	}
	files, err := txtar.FS(a)
	if err != nil {
		t.Fatal(err)
	}
	return a, func(file string) ([]byte, error) { return fs.ReadFile(files, file) }
}

func noIDs(string) string { return "" }

// describe prints each schema, with the position of the last "type" in its text.
func describe(d *Document) string {
	if d == nil {
		return "no document\n"
	}
	var b strings.Builder
	schema := func(name string, s *evctl.Schema) {
		if s == nil {
			return
		}
		var text bytes.Buffer
		if json.Compact(&text, s.Text) != nil {
			text.WriteString(strings.Join(strings.Fields(string(s.Text)), " "))
		}
		line := bytes.Count(s.Text[:bytes.LastIndex(s.Text, []byte("type"))+1], []byte("\n")) + 1
		fmt.Fprintf(&b, "  %s %s %s %s\n", name, s.Format, s.Locate(evctl.Position{File: d.File, Line: line}), &text)
	}
	for _, m := range d.Messages {
		b.WriteString(m.Name)
		for _, topic := range m.Topics {
			b.WriteString(" to " + topic.Name)
		}
		b.WriteString("\n")
		if schema("payload", m.Payload); m.HasHeaders {
			schema("headers", m.Headers)
		}
	}
	for _, g := range d.Gaps {
		fmt.Fprintf(&b, "gap %s %s: %s\n", g.Name, g.Position, g.Cause)
	}
	return b.String()
}

// Each file FILE.want holds what FILE says, with and without a byte order mark and CRLF.
func TestRead(t *testing.T) {
	a, read := archive(t)
	windows := func(file string) ([]byte, error) {
		raw, err := read(file)
		return append([]byte("\xef\xbb\xbf"), bytes.ReplaceAll(raw, []byte("\n"), []byte("\r\n"))...), err
	}
	for i, f := range a.Files {
		file, ok := strings.CutSuffix(f.Name, ".want")
		if !ok {
			continue
		}
		if *update {
			a.Files[i].Data = []byte(describe(Read(file, false, read, noIDs)))
		}
		for _, got := range []string{describe(Read(file, false, read, noIDs)), describe(Read(file, false, windows, noIDs))} {
			if got != string(a.Files[i].Data) {
				t.Errorf("%s: got\n%swant\n%s", file, got, a.Files[i].Data)
			}
		}
	}
	if *update {
		if err := os.WriteFile(cases, txtar.Format(a), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}

func FuzzRead(f *testing.F) {
	a, read := archive(f)
	for _, file := range a.Files {
		if path.Ext(file.Name) != ".want" {
			f.Add(file.Data)
		}
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		d := Read("fuzz.yaml", false, func(file string) ([]byte, error) {
			if file == "fuzz.yaml" {
				return raw, nil
			}
			return read(file)
		}, noIDs)
		if d == nil {
			return
		}
		for _, m := range d.Messages {
			if d.Match(d, m) != m {
				t.Errorf("two messages are named %s", m.Name)
			}
			if m.Payload == nil && len(d.Gaps) == 0 {
				t.Errorf("%s has neither a payload nor a gap", m.Name)
			}
			if s := m.Payload; s != nil && s.Format != evctl.Protobuf && !json.Valid(s.Text) {
				t.Errorf("%s is not JSON: %s", m.Name, s.Text)
			}
		}
	})
}
