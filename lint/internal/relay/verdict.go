package relay

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// This file judges whether the value that a write assigns to a column says that an outbox row is done,
// which means that the relay will not publish the row again. A value that is in doubt does not count
// as done, so the file prefers a missed mark to a false one.

// A verdict is the meaning of an assignment for the row. Of several assignments, the greatest verdict counts.
type verdict int

const (
	unrelated verdict = iota // tries = tries + 1
	done                     // status = 'sent'
	fromRow                  // status = row.Status: an earlier assignment to that field decides
	notDone                  // status = 'pending', or a value that is not known
)

// judgeAssignment returns the verdict for a value in a column.
func judgeAssignment(column string, v effects.Value) verdict {
	switch {
	case namesBookkeeping(column):
		return unrelated
	case v.Kind == effects.Field:
		return fromRow
	case v.Kind == effects.Const:
		// A variable that holds one of several constants is summarised as a constant with a constant part.
		varies := slices.ContainsFunc(v.Parts, func(part effects.Value) bool { return part.Kind == effects.Const })
		if varies || namesPending(v.Text) {
			return notDone
		}
		return done
	}
	return judgeUnknownValue(column, v)
}

// judgeUnknownValue returns the verdict for a value that is neither a constant nor a field, mainly by the column's name.
func judgeUnknownValue(column string, v effects.Value) verdict {
	switch {
	case isStateColumn(column) || v.Kind == effects.Local: // the value may depend on the outcome of the publish
		return notDone
	case namesTime(column): // any time counts, as in sent_at = now()
		return done
	case namesDone(column): // a computed flag, as in sent = (err == nil), may be false
		return notDone
	}
	return unrelated
}

// valueOf returns the value that an item of a SET clause assigns. An SQL expression is translated
// into the kind of Go value that judgeAssignment treats alike.
func valueOf(e *link.Effect, a assignment) effects.Value {
	startsWith := func(prefix string) bool { return strings.HasPrefix(a.value, prefix) }
	switch {
	case a.isPlaceholder():
		return boundValue(e, a.parameter)
	case startsWith("excluded."), startsWith(":"), startsWith("values"): // a value of the given row
		return effects.Value{Kind: effects.Field}
	case startsWith("case "): // like a local variable, CASE may have several values
		return effects.Value{Kind: effects.Local, Text: a.value}
	case startsWith("current_"), strings.ContainsAny(a.value, "(@"+sqltext.Hole): // computed
		return effects.Value{}
	}
	return effects.Value{Kind: effects.Const, Text: strings.Trim(a.value, "'")}
}

// boundValue returns the argument for a statement's placeholder, counted from 1. If the argument is a field such as
// arg.Status, and the caller passes Params{Status: "sent"}, it returns that constant.
func boundValue(e *link.Effect, placeholder int) effects.Value {
	args, text := e.At().Args, e.At().Roles[catalog.SQL]
	// The arguments for the placeholders follow the SQL text. If the text is no argument, textIndex
	// is -1, and the first argument belongs to the first placeholder.
	textIndex := slices.IndexFunc(args, func(v effects.Value) bool { return v.Kind == text.Kind && v.Text == text.Text })
	if textIndex+placeholder >= len(args) {
		return effects.Value{} // an unknown value
	}
	v := args[textIndex+placeholder]
	isFieldOfKnownStruct := v.Kind == effects.Field && v.Base != nil
	if isFieldOfKnownStruct && isStateColumn(lastName(v.Text)) {
		for _, part := range asSeenByCaller(e, *v.Base).Parts {
			if part.Kind == effects.Const && namesDone(part.Text) {
				return part
			}
		}
	}
	return asSeenByCaller(e, v)
}
