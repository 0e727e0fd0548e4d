package gotype

import (
	"errors"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"iter"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
)

// This file reads the directive that names the event of a type:
//
//	//evctl:event order.paid@2
//	type OrderPaid struct{ … }

const directivePrefix = "//evctl:event"

// Usage is the form of the directive.
const Usage = directivePrefix + " NAME[@VERSION] [consumer]"

// ParseDirective reads the words behind //evctl:event.
func ParseDirective(words string) (p codefacts.Payload, err error) {
	words, _, _ = strings.Cut(words, "//")
	fields := strings.Fields(words)
	if len(fields) == 0 || strings.HasPrefix(fields[0], "@") {
		return p, errors.New("names no event type")
	}
	name, version, hasVersion := strings.Cut(fields[0], "@")
	if hasVersion {
		p.Version, err = strconv.Atoi(version)
		if err != nil || p.Version < 1 {
			return p, fmt.Errorf("has the version %q: want a number from 1", version)
		}
	}
	p.Declared = true
	p.Events = []string{name}
	for _, word := range fields[1:] {
		isRepeat := p.Consumer
		if word != "consumer" || isRepeat {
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
			doc := decl.Doc
			if isGrouped := decl.Lparen.IsValid(); isGrouped {
				doc = spec.Doc
			}
			if doc != nil && !yield(doc, spec) {
				return
			}
		}
	}
}

// declaredIn returns a payload for each valid directive on a type of a file.
// Rule lint/bad-directive reports the other directives.
func (d *Describer) declaredIn(file *ast.File) (payloads []codefacts.Payload) {
	for _, group := range file.Comments {
		for _, comment := range group.List {
			p, isValid := parseComment(comment.Text)
			if !isValid {
				continue
			}
			t := d.documentedType(file, group)
			if t == nil {
				continue
			}
			p.Position = d.position(comment.Pos())
			p.Function = d.Path + "." + t.Name()
			p.Shape = d.Shape(t.Type())
			payloads = append(payloads, p)
		}
	}
	return payloads
}

func parseComment(text string) (p codefacts.Payload, isValid bool) {
	words, hasPrefix := strings.CutPrefix(text, directivePrefix)
	endsWord := strings.HasPrefix(words, " ") || strings.HasPrefix(words, "\t")
	if !hasPrefix || !endsWord {
		return p, false
	}
	p, err := ParseDirective(words)
	return p, err == nil
}

// documentedType returns the type whose doc comment is the given comment, or nil.
func (d *Describer) documentedType(file *ast.File, comment *ast.CommentGroup) types.Object {
	for n := range ast.Preorder(file) {
		for doc, spec := range TypeDocs(n) {
			if doc == comment {
				return d.Info.Defs[spec.Name]
			}
		}
	}
	return nil
}
