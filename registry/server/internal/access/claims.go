package access

import (
	"cmp"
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
		if !holds(claim(c.values, name), want) {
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
	case bool:
		return strconv.FormatBool(value) == want
	case []any:
		return slices.ContainsFunc(value, func(item any) bool { return holds(item, want) })
	}
	return false
}
