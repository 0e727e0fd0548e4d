package value

import (
	"slices"
	"unicode"

	"github.com/evctl/evctl/compat/jsonschema/decimal"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Variation makes values like some other, mostly a different one for each i from 1.
type Variation func(i int) *Value

// maxVariations bounds the list for one value.
const maxVariations = 256

// Variations lists ways to count in one number or string of a value: a schema
// that allows the value often allows one of these series.
func Variations(v *Value) (list []Variation) {
	switch v.Kind {
	case jsondoc.Number:
		return counting(v.Number)
	case jsondoc.String:
		return spelling([]rune(v.Text))
	}
	inside := func(part *Value, with func(*Value) *Value) {
		if len(list) < maxVariations {
			for _, vary := range Variations(part) {
				list = append(list, func(i int) *Value { return with(vary(i)) })
			}
		}
	}
	for k, item := range v.Items {
		inside(item, func(other *Value) *Value { return Array(slices.Replace(slices.Clone(v.Items), k, k+1, other)) })
	}
	for k, m := range v.Members {
		inside(m.Value, func(other *Value) *Value {
			return Object(slices.Replace(slices.Clone(v.Members), k, k+1, Member{m.Name, other}))
		})
	}
	return list[:min(len(list), maxVariations)]
}

// counting goes up and down from a number, by one, by itself and by very little.
func counting(from decimal.Decimal) (list []Variation) {
	little, _ := decimal.Parse("0.00001")
	for _, step := range []decimal.Decimal{decimal.FromInt(1), decimal.FromInt(-1), from, little} {
		list = append(list, func(i int) *Value { return Number(from.Add(step.Times(i))) })
	}
	return list
}

// spelling writes numerals over the end of a text, and over the end of each
// word in it, which grows if it has to.
func spelling(text []rune) (list []Variation) {
	for end := len(text); end >= 0 && len(list) < maxVariations; {
		start := end
		for start > 0 && (unicode.IsLetter(text[start-1]) || unicode.IsDigit(text[start-1])) {
			start--
		}
		before, word, after := text[:start], text[start:end], text[end:]
		for _, digits := range []string{"abcdefghijklmnopqrstuvwxyz", "0123456789", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"} {
			list = append(list, func(i int) *Value {
				n := numeral(i, digits)
				return String(string(before) + string(word[:max(0, len(word)-len(n))]) + n + string(after))
			})
		}
		end = start - 1
	}
	return list
}

func numeral(i int, digits string) (n string) {
	for ; i > 0; i /= len(digits) {
		n = string(digits[i%len(digits)]) + n
	}
	return n
}
