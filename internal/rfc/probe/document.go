package probe

import (
	"bytes"
	"encoding/json"
	"maps"
	"math/big"
	"slices"
	"strconv"
	"strings"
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

// locate returns the value at a JSON pointer, or nil, and a function that replaces it in its parent.
func locate(value any, pointer string) (found any, set func(any)) {
	for _, token := range strings.Split(pointer, "/")[1:] {
		token = strings.NewReplacer("~1", "/", "~0", "~").Replace(token)
		switch parent := value.(type) {
		case map[string]any:
			value, set = parent[token], func(v any) { parent[token] = v }
		case []any:
			i, err := strconv.Atoi(token)
			if err != nil || i < 0 || i >= len(parent) {
				return nil, nil
			}
			value, set = parent[i], func(v any) { parent[i] = v }
		default:
			return nil, nil
		}
	}
	return value, set
}

// scalar returns the string or number at a pointer, or "".
func scalar(document any, pointer string) string {
	switch value, _ := locate(document, pointer); value := value.(type) {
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
			pointers = append(pointers, leaves(value[name], pointer+"/"+strings.NewReplacer("~", "~0", "/", "~1").Replace(name))...)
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

// businessValue picks the value that is most likely to be part of the fingerprint and to stay valid when changed.
func businessValue(document any, ref string) string {
	rank := func(pointer string) int {
		value, _ := locate(document, pointer)
		_, number := value.(json.Number)
		switch {
		case containsAny(pointer, "time", "_at", "nonce", "trace", "request"): // often left out of a fingerprint
			return 3
		case namesID(pointer) || strings.Contains(scalar(document, pointer), ref):
			return 2
		case number:
			return 0
		}
		return 1
	}
	pointers := leaves(document, "")
	if len(pointers) == 0 {
		return ""
	}
	return slices.MinFunc(pointers, func(a, b string) int { return rank(a) - rank(b) })
}

// mutate changes one value of a body and names it. It returns "" if there is nothing to change.
func mutate(body, pointer, ref string) (changed, what string) {
	document := decode([]byte(body))
	if document == nil && pointer == "" && body != "" {
		return strings.TrimRight(body, "\r\n") + "1", "its last value"
	}
	if pointer == "" {
		pointer = businessValue(document, ref)
	}
	value, set := locate(document, pointer)
	if set == nil {
		return "", ""
	}
	switch value := value.(type) {
	case json.Number:
		if n, ok := new(big.Int).SetString(value.String(), 10); ok {
			set(json.Number(n.Add(n, big.NewInt(1)).String()))
		} else {
			f, _ := value.Float64()
			set(f + 1)
		}
	case string:
		set(value + "1")
	case bool:
		set(!value)
	default:
		return "", ""
	}
	text, _ := json.Marshal(document) // fails only for an infinite number, which leaves nothing to send
	return string(text), pointer
}
