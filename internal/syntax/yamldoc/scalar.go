package yamldoc

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// This file defines what a scalar means in a stored file, independently of the
// parser's version: off, yes and dates are strings, and 010 is octal.

func isNull(node *yaml.Node) bool { return node.Kind == yaml.ScalarNode && node.Tag == "!!null" }

// scalarValue returns nil, or a bool, int64, uint64, float64 or string.
func scalarValue(node *yaml.Node) any {
	if isNull(node) {
		return nil
	}
	if node.Style != 0 && node.Tag != "!!bool" && node.Tag != "!!int" && node.Tag != "!!float" { // quoted, a block, or tagged
		return node.Value
	}
	switch node.Value {
	case "true", "True", "TRUE":
		return true
	case "false", "False", "FALSE":
		return false
	case ".inf", ".Inf", ".INF":
		return math.Inf(1)
	case "-.inf", "-.Inf", "-.INF":
		return math.Inf(-1)
	case ".nan", ".NaN", ".NAN":
		return math.NaN()
	}
	if number, err := parseNumber(node.Value); err == nil {
		return number
	}
	return node.Value
}

// maxNumberLength keeps the aliases of a long scalar from being scanned one by one.
const maxNumberLength = 1000

// parseNumber ignores underscores. A float needs a decimal point.
func parseNumber(text string) (any, error) {
	if text == "" || len(text) > maxNumberLength || !strings.Contains("+-.0123456789", text[:1]) {
		return nil, strconv.ErrSyntax
	}
	text = strings.ReplaceAll(strings.TrimPrefix(text, "+"), "_", "")
	hex := strings.HasPrefix(strings.TrimPrefix(text, "-"), "0x")
	switch {
	case !hex && strings.ContainsAny(text, "XOB"): // a base prefix is in lower case
		return nil, strconv.ErrSyntax
	case !hex && strings.Contains(text, "."):
		return strconv.ParseFloat(text, 64)
	case strings.HasPrefix(text, "-"):
		return strconv.ParseInt(text, 0, 64)
	}
	return strconv.ParseUint(text, 0, 64)
}

// scalarText returns the text of a string, and the shortest form of another value.
func scalarText(node *yaml.Node) string {
	value := scalarValue(node)
	if text, ok := value.(string); ok {
		return text
	}
	return fmt.Sprint(value)
}

// scalarFloat also accepts a number in quotes or with only an exponent.
func scalarFloat(node *yaml.Node) (float64, bool) {
	number, err := strconv.ParseFloat(scalarText(node), 64)
	return number, err == nil
}

// scalarInt accepts what scalarFloat accepts, and drops a fraction.
func scalarInt(node *yaml.Node) (int64, bool) {
	if number, err := strconv.ParseInt(scalarText(node), 10, 64); err == nil {
		return number, true
	}
	number, ok := scalarFloat(node)
	return int64(number), ok && math.Abs(number) < math.MaxInt64
}

// describe names a value for a message.
func describe(node *yaml.Node) string {
	switch node.Kind {
	case yaml.MappingNode:
		return "a mapping"
	case yaml.SequenceNode:
		return "a list"
	}
	switch scalarValue(node).(type) {
	case nil:
		return "null"
	case bool:
		return "a boolean"
	case int64, uint64:
		return "an integer"
	case float64:
		return "a number"
	}
	return "a string"
}
