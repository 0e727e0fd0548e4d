package rules

import "github.com/evctl/evctl"

// DecimalScaleChanged is a decimal whose point moved.
var DecimalScaleChanged = evctl.Rule{
	ID:       "compat/decimal-scale-changed",
	Severity: evctl.Error,
	Doc: `A decimal has another scale: readers refuse it, or read another number.

By the Avro specification, two decimals match only if precision and scale are
equal. A library that reads the bytes anyway applies its own scale, and amounts
are off by powers of ten. Add a field with a default and the new scale.`,
}
