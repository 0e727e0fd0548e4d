// Package identity decides whether two findings are the same break.
//
// An identity is stored as SUBJECT:ELEMENT-VALUE, so its parts are a file format:
//
//   - ELEMENT is a digest of the rule, and of the type and field in the version that breaks.
//   - VALUE is a digest of what changes there; see package delta.
//   - A further part, -N, says that the element takes its new value for the Nth time.
//
// A published break keeps the identities that it has had: a later edit of its element is compared
// with the version before that edit, and is a break of its own if it is not compatible.
package identity

import (
	"cmp"
	"fmt"
	"path"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/contentdigest"
)

// An Identity names a break without positions, version numbers and file names.
type Identity struct {
	Key
	Value string
	Turn  int // from 1
}

// A Key is the part of an identity that needs no comparison.
type Key struct{ Subject, Element string }

// KeyOf returns the key of a break.
func KeyOf(f evctl.Finding) Key {
	place, member := f.Path, f.Key
	if f.Old != nil {
		place = cmp.Or(f.Old.Element, f.Old.Path)
	}
	addsMember := f.Rule == rules.RequiredFieldAdded.ID || f.Rule == rules.EnumValueAdded.ID
	if addsMember && member == "" { // Protobuf has the name in the path
		member = path.Base(f.Path)
	}
	return Key{f.Subject, contentdigest.Sum(f.Rule, place, member, f.Below)[:12]}
}

// Parse reads a stored identity. A malformed one matches no break.
func Parse(text string) Identity {
	at := strings.LastIndexByte(text, ':')
	if at < 0 {
		return Identity{}
	}
	element, rest, _ := strings.Cut(text[at+1:], "-")
	value, turn, _ := strings.Cut(rest, "-")
	number, _ := strconv.Atoi(cmp.Or(turn, "1"))
	return Identity{Key{text[:at], element}, value, number}
}

// String returns the stored form.
func (id Identity) String() string {
	text := id.Subject + ":" + id.Element + "-" + id.Value
	if id.Turn > 1 {
		text += fmt.Sprint("-", id.Turn)
	}
	return text
}
