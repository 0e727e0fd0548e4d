package envelope

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
	"github.com/evctl/evctl/envelope/rules"
)

// An InvalidError reports an invalid event. It records the first violation, and finds
// the others on demand in the event's bytes, which it does not copy. Call Findings
// before modifying or reusing those bytes, and before passing the error to code that
// may read it later. It is safe for concurrent use.
type InvalidError struct {
	checker *Checker // nil if all findings are known
	role    *Role    // nil for the writer, whose errors are the smaller for it
	event   []byte   // the caller's
	keyword string   // of the first fault
	offset  int
	found   atomic.Pointer[[]evctl.Finding]
}

// Findings returns all violations, sorted by position. Path is a JSON pointer into the
// event, and Position refers to the event's bytes. Messages may quote values of the
// event, unless Options.Redact is set.
//
// In an Avro or Protobuf event, positions refer to the JSON form of the event.
func (e *InvalidError) Findings() []evctl.Finding {
	if found := e.found.Load(); found != nil {
		return *found
	}
	reader := e.checker.eventReader(*cmp.Or(e.role, &Role{}))
	r, err := reader.check(context.Background(), "event", e.event, nil)
	if err != nil || len(r.findings) == 0 {
		r.findings = []evctl.Finding{e.first()}
	}
	e.found.CompareAndSwap(nil, &r.findings)
	return *e.found.Load()
}

// First returns the first rule that the event violates, and the byte offset of the
// violation. It passes over warnings, and does not parse the event.
func (e *InvalidError) First() (rule string, offset int) {
	if e.checker != nil {
		return e.rule().ID, e.offset
	}
	findings := e.Findings()
	firstError := slices.IndexFunc(findings, func(f evctl.Finding) bool { return f.Severity >= evctl.Error })
	f := findings[max(0, firstError)]
	return f.Rule, e.offsetOf(f.Position.Line, f.Position.Column)
}

// Is matches evctl.ErrNotFound if the event's type or version is not registered.
func (e *InvalidError) Is(target error) bool {
	rule, _ := e.First()
	return target == evctl.ErrNotFound && rule == rules.SchemaKnown.ID
}

func (e *InvalidError) rule() evctl.Rule {
	switch e.keyword {
	case program.Syntax, program.Limit:
		return rules.EventJSON
	case program.Unknown:
		return rules.PayloadUnknownField
	}
	for _, r := range rules.All() {
		if r.ID == e.keyword {
			return r
		}
	}
	return rules.PayloadValid
}

// first words the fault that is known where nobody else can.
func (e *InvalidError) first() evctl.Finding {
	return e.rule().At(evctl.Position{File: "event", Line: 1, Column: e.offset + 1}, "invalid at byte %d: %s", e.offset, e.keyword)
}

// maxListed bounds the faults that an error's text repeats.
const maxListed = 3

func (e *InvalidError) Error() string {
	var b strings.Builder
	findings := e.Findings()
	b.WriteString(strings.TrimSpace("invalid event " + findings[0].Subject))
	for i, f := range findings {
		if i == maxListed {
			fmt.Fprintf(&b, "; and %d more", len(findings)-i)
			break
		}
		b.WriteString("; ")
		if f.Path != "" {
			b.WriteString(f.Path + ": ")
		}
		fmt.Fprintf(&b, "%s [%s]", f.Message, f.Rule)
	}
	return b.String()
}
