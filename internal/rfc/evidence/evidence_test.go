package evidence_test

import (
	"errors"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/internal/rfc/evidence"
)

func TestDigest(t *testing.T) {
	digest := func(dir, name, text string) string {
		fsys := fstest.MapFS{}
		for name, text := range map[string]string{"main.go": "a\nb\n", "db/1.sql": "c\n"} {
			fsys[strings.TrimPrefix(dir+"/"+name, "./")] = &fstest.MapFile{Data: []byte(text)}
		}
		fsys[name] = &fstest.MapFile{Data: []byte(text)}
		sum, err := evidence.Digest(fsys, dir)
		if err != nil {
			t.Fatal(err)
		}
		return sum
	}
	base := digest(".", "README.md", "")
	for _, test := range []struct {
		dir, name, text string
		same            bool
	}{
		{".", "main.go", "\ufeffa\r\nb\r\n", true},
		{".", "reports/replay.json", "{}", true},
		{".", "orders", "a binary", true},
		{".", "vendor/x/x.go", "x", true},
		{".", ".git/hook.py", "x", true},
		{"services/orders", "services/other/main.go", "x", true},
		{".", "main.go", "a\nB\n", false},
		{".", "db/2.SQL", "", false},
		{".", "go.mod", "module x", false},
	} {
		if same := digest(test.dir, test.name, test.text) == base; same != test.same {
			t.Errorf("%+v: the digest is the same: %t", test, same)
		}
	}
	if _, err := evidence.Digest(fstest.MapFS{"contract.yaml": {}}, "."); err == nil {
		t.Error("a folder without source files has a digest")
	}
}

const valid = `{"evctl_evidence":1,"kind":"probe","time":"2026-11-29T10:00:00Z","source":"sha256:0","added":1,"results":[
	{"clause":"KEY-008","item":"pay","outcome":"pass"},{"clause":"KEY-008","item":"pay","outcome":"fail"}]}`

func TestParse(t *testing.T) {
	f, err := evidence.Parse([]byte("\ufeff" + valid))
	if err != nil || f.Worst("KEY-008", "pay") != 1 || f.Worst("KEY-008", "refund") != -1 {
		t.Fatalf("got %+v, %v", f, err)
	}
	for _, test := range []struct{ from, to, pointer string }{
		{valid, "[]", ""}, {valid, "null", ""}, {`"kind"`, `"Kind"`, ""}, {":1,", ":2,", "/evctl_evidence"}, {"T10", " 10", "/time"},
		{`"sha256:0"`, "0", "/source"}, {`"fail"`, `"FAIL"`, "/results/1/outcome"}, {`"item":"pay",`, "", "/results/0"},
	} {
		var wrong *evidence.FormatError
		if _, err := evidence.Parse([]byte(strings.Replace(valid, test.from, test.to, 1))); !errors.As(err, &wrong) || wrong.Pointer != test.pointer {
			t.Errorf("%+v: got %#v", test, err)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(valid))
	f.Fuzz(func(t *testing.T, data []byte) {
		if file, err := evidence.Parse(data); (file == nil) != errors.As(err, new(*evidence.FormatError)) {
			t.Errorf("got %v, %v", file, err)
		}
	})
}
