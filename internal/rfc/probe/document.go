package probe

import (
	"bytes"
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// decode returns nil for text that is not JSON. Numbers keep their digits.
func decode(text []byte) (value any) {
	if json.Valid(text) {
		decoder := json.NewDecoder(bytes.NewReader(text))
		decoder.UseNumber()
		_ = decoder.Decode(&value) // the text is valid
	}
	return value
}

// locate returns the value at a JSON pointer, or nil.
func locate(value any, pointer string) any {
	for _, token := range strings.Split(pointer, "/")[1:] {
		token = jsondoc.UnescapePointer(token)
		switch parent := value.(type) {
		case map[string]any:
			value = parent[token]
		case []any:
			i, err := strconv.Atoi(token)
			if err != nil || i < 0 || i >= len(parent) {
				return nil
			}
			value = parent[i]
		default:
			return nil
		}
	}
	return value
}

// scalar returns the string or number at a pointer, or "".
func scalar(document any, pointer string) string {
	switch value := locate(document, pointer).(type) {
	case string:
		return value
	case json.Number:
		return value.String()
	}
	return ""
}

// leaves lists the pointers of all scalars in a fixed order.
func leaves(value any, pointer string) (pointers []string) {
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(value)) {
			pointers = append(pointers, leaves(value[name], pointer+"/"+jsondoc.EscapePointer(name))...)
		}
	case []any:
		for i, item := range value {
			pointers = append(pointers, leaves(item, pointer+"/"+strconv.Itoa(i))...)
		}
	default:
		return []string{pointer}
	}
	return pointers
}

func namesID(pointer string) bool {
	return strings.HasSuffix(pointer, "/id") || strings.HasSuffix(pointer, "_id") || strings.HasSuffix(pointer, "Id") || strings.HasSuffix(pointer, "ID")
}

func containsAny(text string, words ...string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}
