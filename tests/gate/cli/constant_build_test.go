package cli

import (
	"encoding/json"
	"fmt"
	"go/ast"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"golang.org/x/tools/go/packages"
)

const constantMessage = "message"

// constantOverlay writes a build overlay of the main module in which each message of a
// finding or a verdict is constantMessage, and returns the overlay's file.
func constantOverlay(t *testing.T) string {
	config := &packages.Config{Dir: "../../..", Mode: packages.NeedName | packages.NeedSyntax | packages.NeedTypes | packages.NeedTypesInfo}
	loaded, err := packages.Load(config, "./...")
	if err != nil || packages.PrintErrors(loaded) > 0 {
		t.Fatalf("load the module: %v", err)
	}
	dir, replace := t.TempDir(), map[string]string{}
	for _, p := range loaded {
		for _, tree := range p.Syntax {
			file, stores := p.Fset.File(tree.Pos()), messageStores(t, p, tree)
			if len(stores) == 0 {
				continue
			}
			text, err := os.ReadFile(file.Name())
			if err != nil {
				t.Fatal(err)
			}
			// The expression stays, cut to nothing, so that its variables and imports stay in use.
			inserts := map[int]string{}
			for _, s := range stores {
				inserts[file.Offset(s.value.Pos())] += fmt.Sprintf("%q + (", s.text)
				inserts[file.Offset(s.value.End())] += ")[:0]"
			}
			var changed []byte
			for i, b := range text {
				changed = append(append(changed, inserts[i]...), b)
			}
			replace[file.Name()] = filepath.Join(dir, fmt.Sprint(len(replace), ".go"))
			if err := os.WriteFile(replace[file.Name()], changed, 0o600); err != nil {
				t.Fatal(err)
			}
		}
	}
	overlay := filepath.Join(dir, "overlay.json")
	text, _ := json.Marshal(map[string]any{"Replace": replace})
	if err := os.WriteFile(overlay, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return overlay
}

// A store is an expression that is assigned or appended to a message, and the text that replaces it.
type store struct {
	value ast.Expr
	text  string
}

func messageStores(t *testing.T, p *packages.Package, tree *ast.File) (stores []store) {
	for node := range ast.Preorder(tree) {
		switch node := node.(type) {
		case *ast.CompositeLit:
			fields, ok := p.TypesInfo.TypeOf(node).Underlying().(*types.Struct)
			for i, element := range node.Elts {
				if pair, keyed := element.(*ast.KeyValueExpr); keyed {
					if key, named := pair.Key.(*ast.Ident); named && isMessage(p.TypesInfo.Uses[key]) {
						stores = append(stores, store{pair.Value, constantMessage})
					}
				} else if ok && isMessage(fields.Field(i)) {
					stores = append(stores, store{element, constantMessage})
				}
			}
		case *ast.AssignStmt:
			for i, left := range node.Lhs {
				switch field, ok := left.(*ast.SelectorExpr); {
				case !ok || !isMessage(p.TypesInfo.Uses[field.Sel]):
				case len(node.Rhs) != len(node.Lhs):
					t.Fatalf("%s: assign the message in a statement of its own, so that this test can replace it", p.Fset.Position(left.Pos()))
				case node.Tok == token.ADD_ASSIGN:
					stores = append(stores, store{node.Rhs[i], ""})
				default:
					stores = append(stores, store{node.Rhs[i], constantMessage})
				}
			}
		}
	}
	return stores
}

// isMessage reports whether an object is the field Message of a finding, a part of one, or a verdict.
func isMessage(object types.Object) bool {
	if object == nil || object.Name() != "Message" {
		return false
	}
	return slices.ContainsFunc([]string{"Finding", "Side", "Related", "Verdict"}, func(name string) bool {
		owner := object.Pkg().Scope().Lookup(name)
		if owner == nil {
			return false
		}
		field, _, _ := types.LookupFieldOrMethod(owner.Type(), false, nil, "Message")
		return field == object
	})
}
