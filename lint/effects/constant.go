package effects

import (
	"go/constant"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// This file folds constants and the texts that are built from them. An unknown operand
// becomes a placeholder (a hole) in the text, and a part of the value. For example, "DELETE FROM " + table
// is a constant that ends with sqltext.Hole, and has the value of table as its only part.
// A constant operand contributes its text and its parts, so "a" + x + "b" has the part x.

// maxText bounds the bytes of a constant.
const maxText = 64 << 10

func constText(c constant.Value) string {
	if c.Kind() == constant.String {
		return sqltext.Clip(constant.StringVal(c), maxText)
	}
	return sqltext.Clip(c.ExactString(), maxText)
}

// constValue returns the abstract value of a constant. For nil, the value is unknown.
func constValue(c constant.Value) Value {
	if c == nil {
		return Value{}
	}
	return Value{Kind: Const, Text: constText(c)}
}

// A textBuilder builds a constant with holes.
type textBuilder struct {
	text  strings.Builder
	holes []Value // the values of the unknown operands, up to maxParts
}

func (b *textBuilder) add(v Value) {
	if v.Kind == Const {
		b.text.WriteString(v.Text)
		b.addParts(v.Parts...)
		return
	}
	b.text.WriteString(sqltext.Hole)
	b.addParts(v.bounded())
}

func (b *textBuilder) addParts(parts ...Value) {
	b.holes = atMost(maxParts, append(b.holes, parts...))
}

func (b *textBuilder) value() Value {
	return Value{Kind: Const, Text: sqltext.Clip(b.text.String(), maxText), Parts: b.holes}
}

// concat returns the value of x + y.
func concat(x, y Value) Value {
	if x.Kind != Const && y.Kind != Const {
		return Value{Kind: Local, Parts: []Value{x.bounded(), y.bounded()}}
	}
	var b textBuilder
	b.add(x)
	b.add(y)
	return b.value()
}

// sprintf returns the value of fmt.Sprintf(args...). Each verb takes the next operand as it is:
// flags, widths and explicit indexes such as %[2]s are ignored.
func sprintf(args []Value) Value {
	if len(args) == 0 || args[0].Kind != Const {
		return Value{Kind: Local, Parts: atMost(maxParts, args)}
	}
	format, operands := args[0].Text, args[1:]
	var b textBuilder
	for i := 0; i < len(format); i++ {
		if format[i] != '%' || i+1 == len(format) {
			b.text.WriteByte(format[i])
			continue
		}
		i = verbIndex(format, i)
		switch {
		case format[i] == '%':
			b.text.WriteByte('%')
		case len(operands) == 0:
			b.text.WriteString(sqltext.Hole)
		default:
			b.add(operands[0])
			operands = operands[1:]
		}
	}
	return b.value()
}

// verbIndex returns the index of the verb that follows a percent sign, after any flags and widths.
func verbIndex(format string, percent int) int {
	const modifiers = "+-# 0123456789.[]"
	i := percent + 1
	for i+1 < len(format) && strings.IndexByte(modifiers, format[i]) >= 0 {
		i++
	}
	return i
}
