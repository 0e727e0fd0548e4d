// Package access decides who may call the registry server and what each caller may do. It holds
// the credentials, the rights by subject pattern, the rate limit and the audit log.
package access

import (
	"context"
	"slices"
	"strings"
	"sync/atomic"
)

// A Right is what a caller may do with a subject. Each right includes the lower ones.
type Right uint8

// The rights, in ascending order.
const (
	Read     Right = iota + 1 // get, list, look up, test compatibility
	Register                  // add a version
	Write                     // soft delete
	Admin                     // set a config or a mode, import, delete permanently
)

// String returns the right's key in the users file.
func (r Right) String() string { return [...]string{"none", "read", "register", "write", "admin"}[r] }

// A Grant gives a right on the subjects that match a pattern, in which * stands for any text.
type Grant struct {
	Right   Right
	Pattern string
}

type callerKey struct{}

// A caller is the principal of one request.
type caller struct {
	name   string
	grants []Grant
	asked  atomic.Pointer[question] // for the audit log
	change Change
}

// A question is the latest call of Allowed that concerned a change, or else the latest that was denied.
type question struct {
	right   Right
	subject string
}

// NewContext returns a context whose caller has the name and only these grants.
func NewContext(ctx context.Context, name string, grants ...Grant) context.Context {
	return context.WithValue(ctx, callerKey{}, &caller{name: name, grants: grants})
}

// Allowed reports whether the caller has the right on a qualified subject: "orders" in the default
// context, ":.team:orders" in another. ":.team:" stands for a whole context and "" for the whole
// registry. On a server without authentication every right is granted.
func Allowed(ctx context.Context, right Right, subject string) bool {
	c, ok := ctx.Value(callerKey{}).(*caller)
	if !ok {
		return true
	}
	allowed := slices.ContainsFunc(c.grants, func(g Grant) bool { return g.Right >= right && match(g.Pattern, subject) })
	if last := c.asked.Load(); right > Read || !allowed && (last == nil || last.right == Read) {
		c.asked.Store(&question{right, subject})
	}
	return allowed
}

// Everywhere reports whether the caller has the right on all subjects. A handler asks it first, to
// avoid listing the subjects of a schema id.
func Everywhere(ctx context.Context, right Right) bool { return Allowed(ctx, right, "") }

// Name returns the caller's name, or "" on a server without authentication.
func Name(ctx context.Context) string {
	if c, ok := ctx.Value(callerKey{}).(*caller); ok {
		return c.name
	}
	return ""
}

// match takes time in proportion to the subject's length, whatever the pattern.
func match(pattern, subject string) bool {
	prefix, pattern, wild := strings.Cut(pattern, "*")
	subject, ok := strings.CutPrefix(subject, prefix)
	if !ok || !wild {
		return ok && subject == ""
	}
	for {
		part, rest, more := strings.Cut(pattern, "*")
		if !more {
			return strings.HasSuffix(subject, part)
		}
		if _, subject, ok = strings.Cut(subject, part); !ok {
			return false
		}
		pattern = rest
	}
}
