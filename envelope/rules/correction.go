package rules

import "github.com/evctl/evctl"

// Correction is the rule envelope/correction.
var Correction = evctl.Rule{
	ID:       "envelope/correction",
	Severity: evctl.Error,
	Doc: `The correction of a quarantined event is missing, or does not take that event's place.

The quarantine list names a correction in ` + "`replaced_by`" + `, which a replay sends in the event's place. Unless the
correction has the same aggregate, version and epoch, the replay stops there. Publish the correction, or
fix ` + "`replaced_by`" + `. If no correction will come, remove ` + "`replaced_by`" + `: a replay then sends a stub. If the correction is in
another file, validate both files in one run.

The correction may come before or after the quarantined event, in any input of the run. If the correction is itself
quarantined, the last correction of the chain counts. If a run leaves events unread, a missing correction gets only a note.
A stub for an event that has ` + "`replaced_by`" + ` is also reported here.`,
}
