package effects

import (
	"go/constant"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
)

// This file folds constants and the texts that are built from them. An unknown operand leaves two traces:
// a hole, which is the placeholder sqltext.Hole in Value.Text, and a part, which is the operand's value in Value.Parts.
// For example, "DELETE FROM " + table ends with a hole, and has the value of table as its only part.
// A constant operand contributes its text and its parts, so "a" + x + "b" has the part x.
//
// Holes and parts do not correspond by position: a hole may lack a part, as beyond maxParts or in sprintf.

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
	parts []Value // the values of the unknown operands, and the parts of the constant ones; up to maxParts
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
	b.parts = atMost(maxParts, append(b.parts, parts...))
}

func (b *textBuilder) value() Value {
	return Value{Kind: Const, Text: sqltext.Clip(b.text.String(), maxText), Parts: b.parts}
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
// flags, widths and explicit indexes such as %[2]s are ignored. A verb without an operand becomes a hole without a part.
// Only the text of the format is used: in Sprintf("SELECT "+columns+" FROM %s", table), the hole for
// columns stays, but its part is dropped.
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
