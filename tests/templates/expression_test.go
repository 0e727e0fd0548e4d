package templates

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// evaluate computes an expression of GitHub Actions or of GitLab's rules, as far
// as the templates use them. Both are nearly Go. Every value is a string: an
// unknown name is empty, and "" and "false" are false.
func evaluate(t *testing.T, text string, values map[string]string) string {
	t.Helper()
	source := strings.NewReplacer("'", `"`, "$", "").Replace(text)
	// A name with a hyphen is one name.
	source = regexp.MustCompile(`\b(inputs|outputs)\.\w+-\w+`).ReplaceAllStringFunc(source, func(name string) string {
		return strings.ReplaceAll(name, "-", "ǂ")
	})
	tree, err := parser.ParseExpr(source)
	if err != nil {
		t.Fatalf("%s: %v", text, err)
	}
	var value func(ast.Expr) string
	value = func(e ast.Expr) string {
		switch e := e.(type) {
		case *ast.BasicLit:
			return strings.Trim(e.Value, `"`)
		case *ast.Ident, *ast.SelectorExpr:
			return values[strings.ReplaceAll(types.ExprString(e), "ǂ", "-")]
		case *ast.CallExpr:
			if types.ExprString(e.Fun) == "always" {
				return "true"
			}
		case *ast.BinaryExpr:
			x, y := value(e.X), value(e.Y)
			switch e.Op {
			case token.EQL, token.NEQ:
				return strconv.FormatBool((x == y) == (e.Op == token.EQL))
			case token.LAND, token.LOR:
				if isTrue(x) == (e.Op == token.LOR) {
					return x
				}
				return y
			}
		}
		t.Fatalf("%s: cannot evaluate %s", text, types.ExprString(e))
		return ""
	}
	return value(tree)
}

func isTrue(value string) bool { return value != "" && value != "false" }

// interpolate replaces each ${{ expression }} with its value.
func interpolate(t *testing.T, text string, values map[string]string) string {
	t.Helper()
	return regexp.MustCompile(`\$\{\{.*?\}\}`).ReplaceAllStringFunc(text, func(match string) string {
		return evaluate(t, match[3:len(match)-2], values)
	})
}
