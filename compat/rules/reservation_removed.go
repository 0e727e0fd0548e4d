package rules

import "github.com/evctl/evctl"

// ReservationRemoved is a reserved number or name that may be used again.
var ReservationRemoved = evctl.Rule{
	ID:       "compat/reservation-removed",
	Severity: evctl.Error,
	Doc: `A number or name is no longer reserved.

Old events may use it for a field or value that was removed. A new field that reuses
it reads the old data as its own, often without an error. Never remove a
reservation.

A name that is no longer reserved passes at the level ` + "`wire`" + `, because the binary encoding
carries no names.`,
}
