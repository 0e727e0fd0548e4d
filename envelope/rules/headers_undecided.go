package rules

import "github.com/evctl/evctl"

// HeadersUndecided is the rule envelope/headers-undecided.
var HeadersUndecided = evctl.Rule{
	ID:       "envelope/headers-undecided",
	Severity: evctl.Error,
	Doc: `The headers in a sink's archive may not be those that the producer sent.

A sink's converter encodes or parses headers, its transforms add others, and its files say neither. The attributes of a
CloudEvent and the id of a schema lie in headers, so the verdicts on such events may be wrong. State the sink's settings with
` + "`--header-converter`, `--sink-only-headers` and `--inserted-headers`" + `. A statement that the files contradict is reported too.`,
}
