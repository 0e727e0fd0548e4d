package rules

import "github.com/evctl/evctl"

// FixedSizeChanged is a fixed type of another size.
var FixedSizeChanged = evctl.Rule{
	ID:       "compat/fixed-size-changed",
	Severity: evctl.Error,
	Doc: `The size of a fixed type changed.

A reader takes exactly as many bytes as its schema says, so schema resolution refuses
the type. Keep the type, and add a field with a default:
of a new fixed type, or of bytes if the length may vary.`,
}
