package rules

import "github.com/evctl/evctl"

// OccurredAtUTC is the rule envelope/occurred-at-utc.
var OccurredAtUTC = evctl.Rule{
	ID:       "envelope/occurred-at-utc",
	Severity: evctl.Error,
	Doc: `occurred_at is not an RFC 3339 time in UTC with milliseconds.

The only accepted form is 2026-03-01T09:30:00.125Z: a valid date, upper-case T and Z, and exactly three fractional
digits. Timestamps in this form sort chronologically as strings, and need no time zone handling. A leap second (:60) is
rejected because most languages cannot parse it. Convert the time to UTC and format it with a fixed layout.`,
}
