package syntax

import (
	"regexp"
	"strings"

	"github.com/evctl/evctl/lint/effects"
)

// directivePattern also finds a directive after another tool's, as in "# noqa  # evctl:ignore …".
var directivePattern = regexp.MustCompile(`#\s*(evctl:\w.*)`)

// addDirective adds a comment to the file's directives, if the comment is one. A directive applies to the
// statement beside or below it. In or above the header of a function, a directive applies to the whole function.
func (f *File) addDirective(c *Node) {
	m := directivePattern.FindStringSubmatch(c.Text)
	if m == nil {
		return
	}
	codeLine := c.Last
	d := effects.Directive{Pos: f.position(c), Text: "//" + strings.TrimSpace(m[1]), Last: codeLine}
	f.Tree.Walk(func(n *Node) bool {
		first := n.Line
		if len(n.Decorators) > 0 {
			first = n.Decorators[0].Line
		}
		if codeLine < first || codeLine > n.Last {
			return n.Is(Module)
		}
		isHeader := n.Is(Function) && len(n.Body) > 0 && codeLine < n.Body[0].Line
		isBlock := n.Is(Class) || n.Is(Function) || If <= n.Kind && n.Kind <= With
		if isBlock && !isHeader {
			return true
		}
		d.Last = max(d.Last, n.Last)
		if n.Line < d.Pos.Line { // a formatter has moved the comment behind the closing bracket
			d.Pos = f.position(n)
		}
		return false
	})
	f.Directives = append(f.Directives, d)
}
