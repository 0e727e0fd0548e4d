package rules

import "github.com/evctl/evctl"

// TimeUnitChanged is a time that counts another fraction of a second.
var TimeUnitChanged = evctl.Rule{
	ID:       "compat/time-unit-changed",
	Severity: evctl.Error,
	Doc: `The unit of a time or timestamp changed, so readers get a wrong time.

Milliseconds read as microseconds put an event of today into January 1970, and no
error is raised. Add a field with a default and the new unit.

The unit is read from logicalType, or else from the connect.name that Kafka
Connect and Debezium write, such as io.debezium.time.MicroTimestamp.`,
}
