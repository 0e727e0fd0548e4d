package envelope

import (
	"bytes"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/rules"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// A Violation is a finding about one event, in structured form.
type Violation struct {
	Rule     string         `json:"rule"`               // id
	Pointer  string         `json:"pointer"`            // JSON pointer into the event; empty for the event itself
	Offset   int            `json:"offset"`             // of the offending value or name in the event's bytes
	Length   int            `json:"length,omitempty"`   // in bytes, if that is known
	Expected string         `json:"expected,omitempty"` // the expected value, if the message states one
	Found    string         `json:"found,omitempty"`    // the actual value, if the message states one
	Message  string         `json:"message"`
	Severity evctl.Severity `json:"severity"`
	Missing  string         `json:"-"` // the required member that the object at Pointer lacks, if any
}

// Field returns the JSON pointer of the field at fault. For a missing field, Pointer is that of the object.
func (v Violation) Field() string {
	if v.Missing == "" {
		return v.Pointer
	}
	return v.Pointer + "/" + jsondoc.EscapePointer(v.Missing)
}

// missingMember returns the name of a missing member, which a finding has in its key, or "".
func missingMember(f evctl.Finding) (name string) {
	switch {
	case f.Rule == rules.PayloadValid.ID:
		_, name, _ = strings.Cut(f.Key, " ") // after the keyword
	case f.Rule == rules.FieldRequired.ID, f.Rule == rules.CloudeventAttribute.ID && f.Path == "":
		name = f.Key
	}
	return name
}

// Violations returns all violations, in the order of Findings.
func (e *InvalidError) Violations() []Violation {
	var all []Violation
	for _, f := range e.Findings() {
		v := Violation{Rule: f.Rule, Pointer: f.Path, Message: f.Message, Severity: f.Severity, Missing: missingMember(f)}
		v.Found, v.Expected = contrast(f.Message)
		v.Offset = e.offsetOf(f.Position.Line, f.Position.Column)
		if f.Position.EndLine > 0 {
			v.Length = e.offsetOf(f.Position.EndLine, f.Position.EndColumn) - v.Offset
		}
		all = append(all, v)
	}
	return all
}

// offsetOf finds a line and a column, both from 1, in the event.
func (e *InvalidError) offsetOf(line, column int) int {
	at := 0
	for ; line > 1; line-- {
		next := bytes.IndexByte(e.event[at:], '\n')
		if next < 0 {
			break
		}
		at += next + 1
	}
	return max(0, at+column-1)
}

// contrast takes a message of the form "X is A, want B", or "found A, want B"
// with a ref before it, apart. What is quoted is passed over.
func contrast(message string) (found, expected string) {
	const want = ", want "
	quoted := false
	for i := 0; i < len(message); i++ {
		switch c := message[i]; {
		case c == '\\' && quoted:
			i++
		case c == '"':
			quoted = !quoted
		case !quoted && strings.HasPrefix(message[i:], want):
			return subject(message[:i]), message[i+len(want):]
		}
	}
	return "", ""
}

// subject is what follows the first word that introduces what was found.
func subject(clause string) string {
	if _, after, ok := strings.Cut(clause, ": found "); ok {
		return after
	}
	_, after, _ := strings.Cut(clause, " is ")
	return after
}
