package jsonschema

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"unicode"

	"github.com/dlclark/regexp2/v2/syntax"
)

// A Span is the code points from Low to High, both included.
type Span struct{ Low, High rune }

// UnicodeProperty returns, ascending, the code points of what stands in \p{…}
// (ECMA-262, UnicodePropertyValueExpression), and whether that is known. As in
// other dialects, a script may stand by itself. The list must not be changed.
func UnicodeProperty(expression string) ([]Span, bool) {
	name := goName(expression)
	if t := cmp.Or(unicode.Categories[name], unicode.Scripts[name], unicode.Properties[name]); t != nil {
		return spansOf(t), true
	}
	tree, err := syntax.Parse(`\p{`+expression+`}`, syntax.ParseOptions{RegexOptions: syntax.ECMAScript | syntax.Unicode})
	if err != nil || tree.Root.Children[0].Set == nil {
		return nil, false
	}
	set := tree.Root.Children[0].Set
	spans, _ := tabulated.LoadOrStore(string(set.Hash()), sync.OnceValue(func() []Span { return tabulate(set.Contains) }))
	return spans.(func() []Span)(), true
}

// tabulated holds constants, a few hundred at most, each worked out when it is
// first asked for: regexp2 hands out its tables one code point at a time.
var tabulated sync.Map

func tabulate(has func(rune) bool) (spans []Span) {
	for r := rune(0); r <= unicode.MaxRune; r++ {
		low := r
		for r <= unicode.MaxRune && has(r) {
			r++
		}
		if r > low {
			spans = append(spans, Span{low, r - 1})
		}
	}
	return spans
}

func spansOf(t *unicode.RangeTable) (spans []Span) {
	add := func(low, high, stride rune) {
		if stride == 1 {
			spans = append(spans, Span{low, high})
			return
		}
		for r := low; r <= high; r += stride {
			spans = append(spans, Span{r, r})
		}
	}
	for _, r := range t.R16 {
		add(rune(r.Lo), rune(r.Hi), rune(r.Stride))
	}
	for _, r := range t.R32 {
		add(rune(r.Lo), rune(r.Hi), rune(r.Stride))
	}
	return spans
}

// maxSpelt bounds a translated pattern, in bytes: one property may take 15,000.
const maxSpelt = 1 << 20

// spell writes the spans, or all other code points, as they stand inside brackets.
func spell(spans []Span, others bool) string {
	var b strings.Builder
	next := rune(0)
	for _, s := range append(slices.Clip(spans), Span{unicode.MaxRune + 1, 0}) {
		if others {
			s, next = Span{next, s.Low - 1}, s.High+1
		}
		if s.Low <= s.High {
			fmt.Fprintf(&b, `\x{%X}-\x{%X}`, s.Low, s.High)
		}
	}
	return cmp.Or(b.String(), `\p{Cs}`) // brackets must hold something, and no string has a surrogate
}

// goName is what package unicode calls a property, if it has it.
func goName(expression string) string {
	for _, key := range []string{"General_Category=", "gc=", "Script=", "sc="} {
		expression = strings.TrimPrefix(expression, key)
	}
	return cmp.Or(unicode.CategoryAliases[expression], expression)
}
