package cijob

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"regexp"
	"strconv"
	"strings"
)

// Evaluate computes an expression of GitHub Actions or of GitLab's rules, as far
// as the templates use them. Both are nearly Go. Every value is a string: an
// unknown name is empty, and "" and "false" are false.
func Evaluate(t Failer, text string, values map[string]string) string {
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
		case *ast.ParenExpr:
			return value(e.X)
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
				if IsTrue(x) == (e.Op == token.LOR) {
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

// IsTrue reports whether a value of [Evaluate] meets a condition.
func IsTrue(value string) bool { return value != "" && value != "false" }

// Interpolate replaces each ${{ expression }} with its value.
func Interpolate(t Failer, text string, values map[string]string) string {
	return regexp.MustCompile(`\$\{\{.*?\}\}`).ReplaceAllStringFunc(text, func(match string) string {
		return Evaluate(t, match[3:len(match)-2], values)
	})
}
