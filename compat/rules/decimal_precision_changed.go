package rules

import "github.com/evctl/evctl"

// DecimalPrecisionChanged is a decimal with another number of digits.
var DecimalPrecisionChanged = evctl.Rule{
	ID:       "compat/decimal-precision-changed",
	Severity: evctl.Error,
	Doc: `A decimal admits another number of digits.

By the Avro specification, two decimals match only if precision and scale are
equal. Some libraries refuse the data; others read it and may get more digits than
they have room for, such as in a database column that was sized by the schema. Add a field with a default and the new precision.`,
}
