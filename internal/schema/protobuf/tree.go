package protobuf

import (
	"bytes"
	"fmt"
	"sync"

	"github.com/bufbuild/protocompile/ast"
	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	"google.golang.org/protobuf/types/descriptorpb"
)

// A tree is a text parsed under a path.
type tree struct {
	key      digest    // of the text and the path
	done     sync.Once // guards the fields below
	source   *source
	words    map[string]bool   // names and keywords
	file     *ast.FileNode     // nil if nothing could be read; then there are problems
	entries  map[ast.Node]bool // see takeEntries
	problems []Problem         // their positions lack the file
}

func (t *tree) parse(name string, text []byte) {
	t.source = newSource(text)
	defer func() {
		if p := recover(); p != nil {
			t.file, t.problems = nil, []Problem{{Message: fmt.Sprintf("the Protobuf compiler failed on this file: %v", p)}}
		}
	}()
	if p, bad := t.source.checkLimits(); bad {
		t.problems = []Problem{p}
		return
	}
	t.words = words(t.source.bare)
	found := &problems{source: t.source}
	file, err := parser.Parse(name, bytes.NewReader(t.source.bare), reporter.NewHandler(found.reporter()))
	t.file, t.problems = file, found.list
	if err == nil && t.words["map_entry"] {
		t.entries = takeEntries(file)
	}
	if file == nil && len(t.problems) == 0 {
		t.problems = []Problem{{Message: fmt.Sprint(err)}}
	}
}

// Declarations returns what a text declares, whether or not that is valid. Names of types and
// options stay as written. The result is nil if the text does not parse.
func Declarations(text []byte) (file *descriptorpb.FileDescriptorProto) {
	var t tree
	if t.parse("", text); len(t.problems) > 0 {
		return nil
	}
	defer func() { _ = recover() }() // as in parse
	lenient := reporter.NewReporter(func(reporter.ErrorWithPos) error { return nil }, nil)
	parsed, _ := parser.ResultFromAST(t.file, false, reporter.NewHandler(lenient))
	return parsed.FileDescriptorProto()
}
