package probe

import (
	"encoding/json"
	"math/big"
	"net/url"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A change replaces one value of a request, or swaps two elements of an array, and keeps all other bytes.
type change struct {
	name       string // a JSON pointer into the body, or ?NAME for the query
	start, end int    // in the query or the body
	text       string
	swaps      bool // it changes the order of an array
}

func (c change) apply(m message) message {
	if strings.HasPrefix(c.name, "?") {
		u := *m.url
		u.RawQuery = u.RawQuery[:c.start] + c.text + u.RawQuery[c.end:]
		m.url = &u
	} else {
		m.body = m.body[:c.start] + c.text + m.body[c.end:]
	}
	return m
}

// changes lists a change of each value that is not volatile, starting with the one that Mutate names.
func (o *Operation) changes(m message) []change {
	all := slices.Concat(bodyChanges(m), formChanges(m.url.RawQuery, "?"))
	all = slices.DeleteFunc(all, func(c change) bool {
		return slices.ContainsFunc(o.Volatile, func(v string) bool {
			inside := c.swaps && strings.HasPrefix(v, strings.TrimSuffix(c.name, orderName)+"/") // the elements may differ only there
			return c.name == v || strings.HasPrefix(c.name, v+"/") || inside
		})
	})
	if i := slices.IndexFunc(all, func(c change) bool { return c.name == o.Mutate }); i > 0 {
		all[0], all[i] = all[i], all[0]
	}
	return all
}

func bodyChanges(m message) []change {
	isForm := func(line string) bool {
		return strings.HasPrefix(line, "Content-Type:") && containsAny(line, "urlencoded")
	}
	text := strings.TrimRight(m.body, "\r\n")
	switch {
	case json.Valid([]byte(text)):
		decoder := json.NewDecoder(strings.NewReader(text))
		decoder.UseNumber()
		return jsonChanges(nil, decoder, text, "")
	case slices.ContainsFunc(m.header, isForm):
		return formChanges(text, "/")
	case text != "":
		return []change{{name: "its end", start: len(text), end: len(text), text: "1"}}
	}
	return nil
}

// jsonChanges appends the changes of the decoder's next value. The text is valid JSON.
func jsonChanges(all []change, decoder *json.Decoder, text, pointer string) []change {
	start := nextValue(decoder, text)
	token, _ := decoder.Token()
	var other []byte
	switch value := token.(type) {
	case json.Delim:
		var items []change // each element of an array, where it stands
		for i := 0; decoder.More(); i++ {
			name := strconv.Itoa(i)
			if value == '{' {
				key, _ := decoder.Token()
				name = jsondoc.EscapePointer(key.(string))
			}
			from := nextValue(decoder, text)
			all = jsonChanges(all, decoder, text, pointer+"/"+name)
			if to := int(decoder.InputOffset()); value == '[' {
				items = append(items, change{start: from, end: to, text: text[from:to]})
			}
		}
		_, _ = decoder.Token()
		return append(all, reorder(items, text, pointer)...)
	case json.Number:
		other = []byte(otherNumber(value))
	case string:
		other, _ = json.Marshal(otherText(value))
		if hasSignificantCase(value) {
			lower, _ := json.Marshal(strings.ToLower(value))
			end := int(decoder.InputOffset())
			return append(all, change{name: pointer, start: start, end: end, text: string(other)},
				change{name: pointer + caseName, start: start, end: end, text: string(lower)})
		}
	case bool:
		other = strconv.AppendBool(nil, !value)
	}
	if other == nil {
		return all
	}
	return append(all, change{name: pointer, start: start, end: int(decoder.InputOffset()), text: string(other)})
}

func nextValue(decoder *json.Decoder, text string) int {
	return len(text) - len(strings.TrimLeft(text[decoder.InputOffset():], " \t\r\n,:"))
}

// orderName follows the pointer of an array, whose other children are numbers.
const orderName = "/order"

// caseName follows the pointer of a string.
const caseName = "/case"

// hasSignificantCase leaves out what a service may fairly normalise: codes in one case, and addresses.
func hasSignificantCase(s string) bool {
	return s != strings.ToLower(s) && s != strings.ToUpper(s) && !strings.ContainsAny(s, "@:")
}

// reorder swaps the first two neighbours that differ.
func reorder(items []change, text, pointer string) []change {
	for i := 1; i < len(items); i++ {
		if a, b := items[i-1], items[i]; !reflect.DeepEqual(decode([]byte(a.text)), decode([]byte(b.text))) {
			return []change{{name: pointer + orderName, start: a.start, end: b.end, text: b.text + text[a.end:b.start] + a.text, swaps: true}}
		}
	}
	return nil
}

// formChanges reads a query or a form.
func formChanges(text, prefix string) (all []change) {
	end := -1
	for pair := range strings.SplitSeq(text, "&") {
		end += len(pair) + 1
		if name, raw, ok := strings.Cut(pair, "="); ok {
			name, _ = url.QueryUnescape(name)
			value, _ := url.QueryUnescape(raw)
			all = append(all, change{name: prefix + name, start: end - len(raw), end: end, text: url.QueryEscape(otherText(value))})
		}
	}
	return all
}

func otherNumber(n json.Number) string {
	if i, ok := new(big.Int).SetString(n.String(), 10); ok {
		return i.Add(i, big.NewInt(1)).String()
	}
	mantissa := strings.IndexAny(n.String()+"e", "eE")
	return otherText(n.String()[:mantissa]) + n.String()[mantissa:]
}

// otherText steps the last digit, or else the last letter, so that an id, a date or an amount keeps its form.
func otherText(s string) string {
	if s == "true" || s == "false" {
		return strconv.FormatBool(s == "false")
	}
	i := strings.LastIndexAny(s, "0123456789")
	if i < 0 {
		i = strings.LastIndexFunc(s, func(r rune) bool { return r < unicode.MaxASCII && unicode.IsLetter(r) })
	}
	switch {
	case i < 0:
		return s + "1"
	case strings.ContainsRune("9zZ", rune(s[i])):
		return s[:i] + string(s[i]-1) + s[i+1:]
	}
	return s[:i] + string(s[i]+1) + s[i+1:]
}
