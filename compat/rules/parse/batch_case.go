package parse

import "github.com/evctl/evctl"

// BatchCase is a line of a batch that asks no question.
var BatchCase = evctl.Rule{
	ID:       "parse/batch-case",
	Severity: evctl.Error,
	Doc: `A line given to ` + "`evctl compat --batch`" + ` is not a valid case.

Each line must be one JSON object with ` + "`format`" + `, the new schema's text in ` + "`new`" + `, and
either one old schema in ` + "`old`" + ` or several in ` + "`history`" + `. The batch reports an invalid
line in place of its answer, and continues with the next line.
Correct the line, and run its case again.`,
}
