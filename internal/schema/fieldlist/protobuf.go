package fieldlist

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/bufbuild/protocompile/ast"

	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Protobuf returns a group for each message of a text, with types as they are written. It needs no imports.
func Protobuf(text []byte) ([]*Group, error) {
	file, err := protobuf.ParseWithComments(text)
	if err != nil {
		return nil, err
	}
	l := &protoLister{file: file}
	l.walk(file, &Group{}, "")
	return l.groups, nil
}

type protoLister struct {
	file   *ast.FileNode
	groups []*Group
}

// walk lists the declarations directly below a node, which is in the message g and perhaps in a oneof.
func (l *protoLister) walk(parent ast.CompositeNode, g *Group, oneof string) {
	for _, node := range parent.Children() {
		if f, ok := node.(ast.FieldDeclNode); ok {
			g.Fields = append(g.Fields, l.field(f, oneof))
		}
		switch n := node.(type) {
		case *ast.MessageNode:
			l.message(n, n.Name.Val, g)
		case *ast.GroupNode:
			l.message(n, n.Name.Val, g)
		case *ast.OneofNode:
			l.walk(n, g, "oneof "+Short(n.Name.Val))
		case *ast.OptionNode:
			g.Doc = cmp.Or(g.Doc, metaDoc(n))
		}
	}
}

func (l *protoLister) message(n ast.CompositeNode, name string, outer *Group) {
	g := &Group{Name: strings.TrimPrefix(Short(outer.Name)+"."+name, "."), Doc: l.comment(n)}
	l.groups = append(l.groups, g)
	l.walk(n, g, "")
}

func (l *protoLister) field(n ast.FieldDeclNode, oneof string) Field {
	written := func(n ast.Node) string { return l.file.NodeInfo(n).RawText() }
	f := Field{Name: written(n.FieldName()), Type: written(n.FieldType()), Doc: l.comment(n)}
	if label, ok := n.FieldLabel().(*ast.KeywordNode); ok && label != nil {
		f.Type = label.Val + " " + f.Type
	}
	if number, ok := n.FieldTag().(*ast.UintLiteralNode); ok && number != nil {
		f.Notes = []string{fmt.Sprint("number ", number.Val)}
	}
	if oneof != "" {
		f.Notes = append(f.Notes, oneof)
	}
	for _, option := range n.GetOptions().GetElements() {
		f.Doc = cmp.Or(f.Doc, metaDoc(option))
		if name := written(option.Name); name == "default" || name == "deprecated" {
			f.Notes = append(f.Notes, name+" "+Short(written(option.Val)))
		}
	}
	return f
}

// comment returns the comments directly above a declaration, or else those after it.
func (l *protoLister) comment(n ast.Node) string {
	info := l.file.NodeInfo(n)
	comments := info.LeadingComments()
	from := comments.Len()
	for gap := info.LeadingWhitespace(); from > 0 && strings.Count(gap, "\n") < 2; gap = comments.Index(from).LeadingWhitespace() {
		from--
	}
	if from == comments.Len() {
		comments, from = info.TrailingComments(), 0
	}
	var lines []string
	for i := from; i < comments.Len(); i++ {
		for line := range strings.Lines(strings.TrimSuffix(comments.Index(i).RawText(), "*/")) {
			lines = append(lines, strings.TrimSpace(strings.TrimLeft(strings.TrimSpace(line), "/*")))
		}
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

// metaDoc returns the doc of an option such as confluent.field_meta, in which Kafka Connect documents a field.
func metaDoc(option *ast.OptionNode) (doc string) {
	parts := option.Name.Parts
	if !strings.HasPrefix(strings.TrimPrefix(string(parts[0].Name.AsIdentifier()), "."), "confluent.") {
		return ""
	}
	if len(parts) == 2 && parts[1].Value() == "doc" {
		doc, _ = option.Val.Value().(string)
	} else if literal, ok := option.Val.(*ast.MessageLiteralNode); ok {
		for _, member := range literal.Elements {
			if member.Name.Value() == "doc" {
				doc, _ = member.Val.Value().(string)
			}
		}
	}
	return doc
}
