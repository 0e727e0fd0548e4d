// Package subjectname spells any subject of a remote registry as a legal folder name.
//
// A character is escaped as in XML names: acme/money.proto is acme_x002F_money.proto.
// A name that would begin with an escape begins with 0.
package subjectname

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Exact ends a name to which the subject name template does not apply.
const Exact = "._exact"

const escapeLength = len("_x002F_")

// Escape returns a folder name that [Unescape] turns back into name, for characters up
// to U+FFFF. With upper set it escapes capital letters too, for names that differ
// from another only in case.
func Escape(name string, upper bool) string {
	var b strings.Builder
	for i, r := range name {
		_, looksEscaped := escapeAt(name[i:])
		plain := r < unicode.MaxASCII && (unicode.IsLower(r) || unicode.IsDigit(r) || unicode.IsUpper(r) && !upper)
		switch {
		case plain, i > 0 && strings.ContainsRune("._-", r) && !looksEscaped && name[i:] != Exact:
			b.WriteRune(r)
		case i == 0:
			fmt.Fprintf(&b, "0_x%04X_", r)
		default:
			fmt.Fprintf(&b, "_x%04X_", r)
		}
	}
	return b.String()
}

// Unescape returns the name that a folder name stands for.
func Unescape(name string) string {
	if rest, ok := strings.CutPrefix(name, "0"); ok {
		if _, escaped := escapeAt(rest); escaped {
			name = rest
		}
	}
	var b strings.Builder
	for name != "" {
		if r, ok := escapeAt(name); ok {
			b.WriteRune(r)
			name = name[escapeLength:]
			continue
		}
		b.WriteByte(name[0])
		name = name[1:]
	}
	return b.String()
}

func escapeAt(text string) (rune, bool) {
	if len(text) < escapeLength || !strings.HasPrefix(text, "_x") || text[escapeLength-1] != '_' {
		return 0, false
	}
	code, err := strconv.ParseUint(text[2:escapeLength-1], 16, 16)
	return rune(code), err == nil
}

// Local returns our names of a remote registry's subjects, sorted. It leaves out the
// names that ours refuses.
func Local(remote []string, ours func(string) (string, bool)) (subjects []string) {
	for _, name := range remote {
		if subject, ok := ours(name); ok {
			subjects = append(subjects, subject)
		}
	}
	slices.Sort(subjects)
	return subjects
}
