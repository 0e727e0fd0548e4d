// Package identity decides whether two findings are the same break.
//
// An identity is stored as SUBJECT:ELEMENT-VALUE, so its parts are a file format:
//
//   - ELEMENT is a digest of the rule, and of the type and field in the version that breaks.
//   - VALUE is a digest of what changes there; see package delta.
//   - A further part, -N, says that the element takes its new value for the Nth time.
//   - A last part, +MEMBERS, has a short digest of each optional field that VALUE covers. Any other
//     optional field came later, by a compatible edit, and is left out when VALUE is compared.
//
// A published break keeps the identities that it has had: a later edit of its element is compared
// with the version before that edit, and is a break of its own if it is not compatible.
// Likewise, the removal of a subject keeps those that it had before compatible edits of the subject.
package identity

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/match"
	"github.com/evctl/evctl/internal/schema/contentdigest"
)

// An Identity names a break without positions, version numbers and file names.
type Identity struct {
	Key
	Value   string
	Turn    int      // from 1
	Members []string // sorted; see memberDigest
}

// A Key is the part of an identity that needs no comparison.
type Key struct{ Subject, Element string }

// KeyOf returns the key of a break.
func KeyOf(f evctl.Finding) Key {
	return Key{f.Subject, contentdigest.Sum(match.Element(f)...)[:12]}
}

// Parse reads a stored identity. A malformed one matches no break.
func Parse(text string) Identity {
	at := strings.LastIndexByte(text, ':')
	if at < 0 {
		return Identity{}
	}
	element, rest, _ := strings.Cut(text[at+1:], "-")
	rest, digests, _ := strings.Cut(rest, "+")
	value, turn, _ := strings.Cut(rest, "-")
	number, _ := strconv.Atoi(cmp.Or(turn, "1"))
	id := Identity{Key: Key{text[:at], element}, Value: value, Turn: number}
	for digest := range slices.Chunk([]byte(digests), memberDigits) {
		id.Members = append(id.Members, string(digest))
	}
	return id
}

// memberDigits is short, because a collision only makes a break count as new.
const memberDigits = 4

func memberDigest(name string) string { return contentdigest.Sum(name)[:memberDigits] }

// String returns the stored form.
func (id Identity) String() string {
	text := id.Subject + ":" + id.Element + "-" + id.Value
	if id.Turn > 1 {
		text += fmt.Sprint("-", id.Turn)
	}
	if len(id.Members) > 0 {
		text += "+" + strings.Join(id.Members, "")
	}
	return text
}
