package gotype

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"iter"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
)

// Usage is the form of the directive.
const Usage = "//evctl:event NAME[@VERSION] [consumer]"

// ParseDirective reads the words behind //evctl:event.
func ParseDirective(words string) (p codefacts.Payload, err error) {
	words, _, _ = strings.Cut(words, "//")
	fields := strings.Fields(words)
	if len(fields) == 0 || fields[0][0] == '@' {
		return p, errors.New("names no event type")
	}
	name, version, versioned := strings.Cut(fields[0], "@")
	if versioned {
		if p.Version, err = strconv.Atoi(version); err != nil || p.Version < 1 {
			return p, fmt.Errorf("has the version %q: want a number from 1", version)
		}
	}
	p.Declared, p.Events = true, []string{name}
	for _, word := range fields[1:] {
		if word != "consumer" || p.Consumer {
			return p, fmt.Errorf("has the unknown word %q", word)
		}
		p.Consumer = true
	}
	return p, nil
}

// TypeDocs yields the doc comments of the types that a node declares.
func TypeDocs(n ast.Node) iter.Seq2[*ast.CommentGroup, *ast.TypeSpec] {
	return func(yield func(*ast.CommentGroup, *ast.TypeSpec) bool) {
		decl, ok := n.(*ast.GenDecl)
		if !ok || decl.Tok != token.TYPE {
			return
		}
		for _, spec := range decl.Specs {
			spec := spec.(*ast.TypeSpec)
			doc := spec.Doc
			if !decl.Lparen.IsValid() {
				doc = decl.Doc
			}
			if doc != nil && !yield(doc, spec) {
				return
			}
		}
	}
}

// declared notes the types of a file that name their events. Rule lint/bad-directive reports
// the directives that are left out.
func (d *Describer) declared(file *ast.File) {
	for _, group := range file.Comments {
		for _, c := range group.List {
			words, ok := strings.CutPrefix(c.Text, "//evctl:event")
			if !ok || strings.TrimLeft(words, " \t") == words {
				continue
			}
			p, err := ParseDirective(words)
			for n := range ast.Preorder(file) {
				for doc, spec := range TypeDocs(n) {
					if t := d.Info.Defs[spec.Name]; doc == group && err == nil && t != nil {
						p.Position, p.Function, p.Shape = d.position(c.Pos()), d.Path+"."+t.Name(), d.Shape(t.Type())
						d.directives = append(d.directives, p)
					}
				}
			}
		}
	}
}
