package gotype

import (
	"bytes"
	"fmt"
	"go/token"
	"go/types"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
)

// This file gives struct fields their positions in the source. The cached result for a package must stay valid
// when lines move in an imported package. So an imported field gets a key such as "Order.Lines.SKU" in place of
// a position. The declaring package lists the position of each key, and Locate looks the key up later.

// A fieldLocator gives each field a position or a key.
type fieldLocator struct {
	own      *types.Package
	position func(token.Pos) evctl.Position
	keys     map[*types.Package]map[*types.Var]string
}

func newFieldLocator(own *types.Package, position func(token.Pos) evctl.Position) *fieldLocator {
	return &fieldLocator{own: own, position: position, keys: map[*types.Package]map[*types.Var]string{}}
}

// locate sets the Position of f if the analysed package declares the field v. For an imported field,
// locate sets f.Key to the import path, a space and the field's key.
func (l *fieldLocator) locate(v *types.Var, f *codefacts.Field) {
	pkg := v.Pkg()
	if pkg == l.own {
		f.Position = l.position(v.Pos())
		return
	}
	if pkg == nil {
		return
	}
	if l.keys[pkg] == nil {
		l.keys[pkg] = fieldKeys(pkg)
	}
	f.Key = pkg.Path() + " " + l.keys[pkg][v]
}

// fieldKeys returns the key of each encodable field that the types of a package declare.
func fieldKeys(pkg *types.Package) map[*types.Var]string {
	keys := map[*types.Var]string{}
	var visit func(t types.Type, prefix string)
	visit = func(t types.Type, prefix string) {
		switch t := t.(type) {
		case container:
			visit(t.Elem(), prefix)
		case *types.Struct:
			for f := range t.Fields() {
				isEncodable := f.Exported() || f.Embedded()
				if isEncodable && f.Pkg() == pkg && keys[f] == "" {
					keys[f] = prefix + "." + f.Name()
					visit(f.Type(), keys[f])
				}
			}
		}
	}
	for _, name := range pkg.Scope().Names() {
		if t, isType := pkg.Scope().Lookup(name).(*types.TypeName); isType {
			visit(t.Type().Underlying(), name)
		}
	}
	return keys
}

// positionFormat is the form of a position behind its key: the file, the line and the column.
const positionFormat = "%q %d %d"

// linePrefix returns the text before the position of a key.
func linePrefix(key string) []byte { return []byte("\n" + key + " ") }

// encodeFieldPositions returns a line for each field of a package, such as:
//
//	Order.Lines.SKU "shop/order.go" 12 3
func encodeFieldPositions(pkg *types.Package, position func(token.Pos) evctl.Position) (lines []byte) {
	for f, key := range fieldKeys(pkg) {
		at := position(f.Pos())
		lines = append(lines, linePrefix(key)...)
		lines = fmt.Appendf(lines, positionFormat, at.File, at.Line, at.Column)
	}
	return lines
}

// Locate replaces the key of an imported field with its position. The map has the encoded fields of
// each import path. The position stays zero if the key is not listed.
func Locate(f *codefacts.Field, fields map[string][]byte) {
	importPath, key, isImported := strings.Cut(f.Key, " ")
	if !isImported {
		return
	}
	_, rest, _ := bytes.Cut(fields[importPath], linePrefix(key))
	// For an unlisted key, rest is empty, so the scan fails and sets nothing.
	_, _ = fmt.Fscanf(bytes.NewReader(rest), positionFormat, &f.Position.File, &f.Position.Line, &f.Position.Column)
	f.Key = ""
}
