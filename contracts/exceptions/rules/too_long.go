package rules

import "github.com/evctl/evctl"

// TooLong is an exception that outlives the second quarter after its decision.
var TooLong = evctl.Rule{
	ID:       "exception/too-long",
	Severity: evctl.Error,
	Doc: `An exception expires later than the end of the second calendar quarter after its decision.

For example, an exception decided on any day from July to September must expire by March 31. The limit makes sure that
every waiver is reviewed again. The exception waives nothing until its date is within the limit.

Set ` + "`expires_at`" + ` to the date in the message, or to an earlier one. A new approval must also keep to ` + "`org.max-exception-days`" + `.`,
}
