package gocode

import (
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	lintrules "github.com/evctl/evctl/lint/rules"
)

func TestAJVMDoubtIsGuessedByItsLinesAndAnnotations(t *testing.T) {
	const file = "src/main/java/Shop.java"
	const source = "class Shop {\n@Transactional\nvoid place() {\nsave(order);\nsend(order);\n}\n// end\n}"
	doubt := lintrules.Undecided.At(evctl.Position{File: file, Line: 5}, "undecided")
	doubt.Related = []evctl.Related{{Position: evctl.Position{File: file, Line: 4}}}
	for _, edit := range []struct {
		from, to string
		isKnown  bool
	}{
		{from: "// end", to: "int size() { return 1; }", isKnown: true},
		{from: "// end", to: "void copy() {\nsave(order);\nsend(order);\n}"},
		{from: "save(order)", to: "store(order)"},
		{from: "send(order)", to: "send(other)"},
		{from: "@Transactional", to: ""},
		{from: "@Transactional", to: "@Transactional(readOnly = true)"},
	} {
		c := &change.Change{Paths: map[string]bool{file: true}}
		c.Ancestor.Files = fstest.MapFS{file: {Data: []byte(source)}}
		c.Head.Files = fstest.MapFS{file: {Data: []byte(strings.Replace(source, edit.from, edit.to, 1))}}
		if got := newJVMGuess(c).hasFinding(doubt); got != edit.isKnown {
			t.Errorf("%+v: got %v", edit, got)
		}
	}
}
