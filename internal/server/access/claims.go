package access

import (
	"bytes"
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"
)

// claims are those of a verified token.
type claims struct {
	values map[string]any
	expiry time.Time
}

// UnmarshalJSON keeps the text of numbers: as floats, two large ids could be equal.
func (c *claims) UnmarshalJSON(data []byte) error {
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	return decoder.Decode(&c.values)
}

// caller returns the token's bearer, with the rights of all users whose claims the token has.
// The prefix keeps the name apart from those of the users file.
func (c *claims) caller(d *directory) *caller {
	subject, _ := c.values["sub"].(string)
	client, _ := c.values["client_id"].(string)
	bearer := &caller{name: "oidc:" + cmp.Or(subject, client)}
	for _, u := range d.byClaims {
		if c.hasAll(u.claims) {
			bearer.grants = append(bearer.grants, u.grants...)
		}
	}
	return bearer
}

func (c *claims) hasAll(wanted map[string]string) bool {
	for name, want := range wanted {
		value := claim(c.values, name)
		if list, ok := value.(string); ok && (name == "scope" || name == "scp") && slices.Contains(strings.Fields(list), want) {
			continue // OAuth separates scopes by spaces; in other claims a space belongs to the value
		}
		if !holds(value, want) {
			return false
		}
	}
	return true
}

// claim returns the value of that name, or else follows the name's dots into objects.
func claim(object map[string]any, name string) any {
	if value, ok := object[name]; ok {
		return value
	}
	for key, value := range object {
		if inner, ok := value.(map[string]any); ok && strings.HasPrefix(name, key+".") {
			if found := claim(inner, name[len(key)+1:]); found != nil {
				return found
			}
		}
	}
	return nil
}

// holds reports whether a claim is the text, or a list with it.
func holds(value any, want string) bool {
	switch value := value.(type) {
	case string:
		return value == want
	case json.Number:
		return value.String() == want
	case bool:
		return strconv.FormatBool(value) == want
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return holds(item, want) })
	}
	return false
}
