// Package valueflow holds the names that packages effects and link share for the points-to
// analysis of stored functions and channels.
//
// A slot is a location that holds a function or a channel: a field, a package variable, a
// parameter or a result. A container and its elements share one slot. A flow stores a
// function in a slot, or copies the contents of one slot to another. For example,
// `s.onSave = notify` stores the function notify in the slot "a/b.Store.onSave".
//
// The package also classifies a function that the catalogue does not know, by the function's name.
package valueflow

import (
	"strconv"
	"strings"
)

// Tasks is one slot that the whole program shares. It holds each function without data parameters that is
// appended to a slice or sent on a channel, such as an after-commit hook or the job of a worker pool.
const Tasks = "tasks"

// Package effects describes a value that a function creates itself by the kind Local and by a text.
// These markers in that text tell package link what the value is.
const (
	Lookup    = "lookup"     // an element of a map; the value's parts are the map and the key
	Channel   = "chan "      // the prefix of a new channel, followed by the channel's position
	Element   = "element "   // the prefix of an element of a list, followed by the element's position
	SkipHooks = "skip-hooks" // a GORM session that runs no hooks
)

// Markers in the name of a slot.
const (
	operandMarker = "#"
	resultSuffix  = operandMarker + "result"
	textsPrefix   = "texts "
)

// Param returns the slot of a parameter: "a/b.F#0". The function is named by its key,
// or by the signature of an interface's method.
func Param(function string, index int) string { return function + operandMarker + strconv.Itoa(index) }

// Result returns the slot of a function's first result: "a/b.F#result".
func Result(function string) string { return function + resultSuffix }

// IsSlotOf reports whether a slot is a parameter or the result of the given function.
func IsSlotOf(slot, function string) bool { return strings.HasPrefix(slot, function+operandMarker) }

// IsParam reports whether a slot belongs to a parameter.
func IsParam(slot string) bool {
	return strings.Contains(slot, operandMarker) && !strings.HasSuffix(slot, resultSuffix)
}

// Texts returns the companion of a slot. The companion holds the SQL statements and scripts that are stored in
// the same field, variable or result, as in `s.query = "INSERT …"`. A flow lists such a text in its Into.Args.
func Texts(slot string) string { return textsPrefix + slot }

// EmbeddedText stands for the text of an embedded file, which lint does not read.
const EmbeddedText = "go:embed"

// IsScript reports whether a text looks like a Lua script that calls Redis or Valkey, as in redis.call("SET", …).
func IsScript(text string) bool {
	return strings.Contains(text, ".call(") || strings.Contains(text, ".pcall(")
}
