package fieldlist_test

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/internal/schema/fieldlist"
)

var listers = map[string]func([]byte) ([]*fieldlist.Group, error){".avsc": fieldlist.Avro, ".json": fieldlist.JSONSchema, ".proto": fieldlist.Protobuf}

// examples returns schemas, each followed by its list.
func examples(t testing.TB) []txtar.File {
	archive, err := txtar.ParseFile("testdata/lists.txtar")
	if err != nil {
		t.Fatal(err)
	}
	return archive.Files
}

func TestLists(t *testing.T) {
	for files := examples(t); len(files) > 0; files = files[2:] {
		text := string(files[0].Data)
		for _, text := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")} {
			groups, err := listers[path.Ext(files[0].Name)]([]byte(text))
			var got strings.Builder
			for _, g := range groups {
				fmt.Fprintf(&got, "%s %q\n", g.Name, g.Doc)
				for _, f := range g.Fields {
					fmt.Fprintf(&got, "  %s%s: %s [%s] %q\n", f.Parent, f.Name, f.Type, strings.Join(f.Notes, ", "), f.Doc)
				}
			}
			if err != nil || got.String() != string(files[1].Data) {
				t.Errorf("%s: %v\n%s", files[0].Name, err, &got)
			}
		}
	}
}

func FuzzLists(f *testing.F) {
	for _, file := range examples(f) {
		f.Add(file.Data)
	}
	f.Add([]byte(`{"type":"record","fields":[1,{},{"type":[]}],"properties":{"a":1,"b":{"$ref":"#/x","type":[1]}},"items":[[]]}`))
	f.Add([]byte(`message A { int32 a; map<a,b> m; group G {} }`))
	f.Fuzz(func(_ *testing.T, text []byte) {
		for _, list := range listers {
			_, _ = list(text)
		}
	})
}
