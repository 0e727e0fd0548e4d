package discover

import (
	"bytes"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/tools/txtar"
)

func samples(t testing.TB) []txtar.File {
	archive, err := txtar.ParseFile("testdata/kinds.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return archive.Files
}

func TestKinds(t *testing.T) {
	kinds := map[string]Kind{
		"declared": Declared, "jsonschema": JSONSchema, "avro": Avro, "asyncapi": AsyncAPI, "message": AsyncAPIMessage, "eventbridge": EventBridge,
	}
	for saved, save := range map[string]func([]byte) []byte{
		"clean": bytes.Clone,
		"BOM and CRLF": func(text []byte) []byte {
			return append([]byte("\xef\xbb\xbf"), bytes.ReplaceAll(text, []byte("\n"), []byte("\r\n"))...)
		},
	} {
		files := fstest.MapFS{}
		for _, f := range samples(t) {
			files[f.Name] = &fstest.MapFile{Data: save(f.Data)}
		}
		finder := NewFinder(files)
		for file := range files {
			folder, _, _ := strings.Cut(file, "/")
			if got := finder.Kind(file); got != kinds[folder] {
				t.Errorf("%s (%s) is %s, want %s", file, saved, got, kinds[folder])
			}
		}
	}
}

func FuzzKind(f *testing.F) {
	for _, sample := range samples(f) {
		f.Add(sample.Data)
	}
	f.Fuzz(func(_ *testing.T, text []byte) {
		finder := NewFinder(fstest.MapFS{"a.json": {Data: text}, "a.yaml": {Data: text}})
		finder.Kind("a.json")
		finder.Kind("a.yaml")
	})
}
