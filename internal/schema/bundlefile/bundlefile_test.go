package bundlefile

import (
	"archive/zip"
	"bytes"
	"errors"
	"io/fs"
	"maps"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/evctl/evctl"
)

func TestFirstFormatResolvesAllButAmbiguousReferences(t *testing.T) {
	data, err := pack(map[string][]byte{
		"events/a/1.proto":        []byte(`syntax = "proto3"; import "b.proto"; message A { B b = 1; }`),
		"events/b.proto":          []byte(`syntax = "proto3"; message B {}`),
		"events/id/1.avsc":        []byte(`{"type":"fixed","name":"Id","size":1}`),
		"events/ids/1.avsc":       []byte(`{"type":"array","items":"Id"}`),
		"events/money/1.avsc":     []byte(`{"type":"fixed","name":"Money","size":1}`),
		"events/money/2.avsc":     []byte(`{"type":"fixed","name":"Money","size":2}`),
		"events/ambiguous/1.avsc": []byte(`{"type":"array","items":"Money"}`),
	})
	if err != nil {
		t.Fatal(err)
	}
	b, err := Read(data)
	got := map[string]int{}
	for _, v := range b.Versions {
		got[v.Subject] = len(v.Refs)
	}
	if want := map[string]int{"a": 1, "id": 0, "ids": 1, "money": 0, "ambiguous": 0}; !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

func TestReadersOfTheFirstFormatFailWhereTheyWouldMisread(t *testing.T) {
	ref := evctl.SchemaRef{Registry: "events", Subject: "a", Version: 1}
	for name, v := range map[string]*evctl.Schema{
		"plain":     {SchemaRef: ref},
		"options":   {SchemaRef: ref},
		"message":   {SchemaRef: ref, Message: "M"},
		"reference": {SchemaRef: ref, Refs: map[string]*evctl.Schema{"b": {}}},
		"slash":     {SchemaRef: evctl.SchemaRef{Registry: "events", Subject: "a/b", Version: 1}},
	} {
		data, err := Write(Bundle{Versions: []*evctl.Schema{v}}, name == "options")
		if err != nil {
			t.Fatal(err)
		}
		archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range archive.File { // as those readers do
			_, readErr := fs.ReadFile(archive, f.Name)
			err = errors.Join(err, readErr)
		}
		if (err == nil) != (name == "plain") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestALaterFormatIsRefused(t *testing.T) {
	if _, err := readManifest([]byte(`{"format":4,"versions":{}}`), nil); err == nil || !strings.Contains(err.Error(), "upgrade") {
		t.Error(err)
	}
}

func FuzzManifest(f *testing.F) {
	f.Add(`{"format":2,"versions":[{"text":"a","refs":{"x":0}}],"documents":[{"text":"a"}]}`)
	f.Add(`{"format":2,"versions":[{"text":"a","refs":{"x":-1}}]}`)
	f.Add(`{"format":2,"versions":[{"text":"lost"}]}`)
	f.Fuzz(func(t *testing.T, text string) {
		b, _ := readManifest([]byte(text), map[string][]byte{"a": []byte("{}")})
		for _, v := range b.Versions {
			for _, s := range slices.AppendSeq([]*evctl.Schema{v}, maps.Values(v.Refs)) {
				if string(s.Text) != "{}" {
					t.Errorf("%s has the text %q", s, s.Text)
				}
			}
		}
	})
}

func TestSizesAreSummedBeforeAnythingIsUnpacked(t *testing.T) {
	for name, size := range map[string]uint64{"8 MiB": 8 << 20, "a sum that overflows": 1 << 63} {
		var out bytes.Buffer
		archive := zip.NewWriter(&out)
		for i := range 130 { // no entry has data, so to unpack one is another error
			if _, err := archive.CreateRaw(&zip.FileHeader{Name: strconv.Itoa(i), UncompressedSize64: size}); err != nil {
				t.Fatal(err)
			}
		}
		if err := archive.Close(); err != nil {
			t.Fatal(err)
		}
		if _, err := Read(out.Bytes()); !errors.Is(err, errTooLarge) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestABundleThatCannotBeReadIsNotWritten(t *testing.T) {
	files, text := map[string][]byte{}, make([]byte, 8<<20)
	for i := range 129 {
		files[strconv.Itoa(i)] = text
	}
	if _, err := pack(files); !errors.Is(err, errTooLarge) {
		t.Error(err)
	}
}

func TestOnlySubjectListsNeedFormat3(t *testing.T) {
	for hasLists, want := range map[bool]int{false: 2, true: 3} {
		if m, err := newManifest(Bundle{HasSubjectLists: hasLists}, nil); err != nil || m.Format != want {
			t.Errorf("got format %d, %v; want %d", m.Format, err, want)
		}
	}
}

func TestLineEndingsChangeNoByte(t *testing.T) {
	write := func(end string) []byte {
		refs := map[string]*evctl.Schema{"b": {Text: []byte("true" + end)}}
		v := &evctl.Schema{SchemaRef: evctl.SchemaRef{Subject: "a", Version: 1}, Text: []byte("{}" + end), Refs: refs}
		data, err := Write(Bundle{Versions: []*evctl.Schema{v}}, false)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	if !bytes.Equal(write("\n"), write("\r\n")) {
		t.Error("the bundles differ")
	}
}
