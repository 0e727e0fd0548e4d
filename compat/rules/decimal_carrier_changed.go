package rules

import "github.com/evctl/evctl"

// DecimalCarrierChanged is a decimal that other bytes carry.
var DecimalCarrierChanged = evctl.Rule{
	ID:       "compat/decimal-carrier-changed",
	Severity: evctl.Info,
	Doc: `The underlying type of a decimal changed, between bytes and fixed or to another fixed type.

The specification matches decimals by precision and scale only. Some implementations
compare the underlying types and refuse the data. Test the one that your consumers
use, or keep the type.`,
}
