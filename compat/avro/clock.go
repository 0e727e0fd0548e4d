package avro

import (
	"cmp"
	"strings"
	"time"

	model "github.com/evctl/evctl/internal/schema/avro"
)

// clock splits the name of a logical type: timestamp-millis is a timestamp in
// milliseconds. Without a unit both results are zero.
func clock(l model.Logical) (name string, unit time.Duration) {
	i := max(strings.LastIndexByte(l.Name, '-'), 0)
	switch l.Name[i:] {
	case "-millis":
		return l.Name[:i], time.Millisecond
	case "-micros":
		return l.Name[:i], time.Microsecond
	case "-nanos":
		return l.Name[:i], time.Nanosecond
	}
	return "", 0
}

// effective returns a type's logical type, or else the equivalent of its
// connect.name in Kafka Connect and Debezium.
func effective(t *model.Type) model.Logical {
	if t.Logical.Name != "" || t.Kind != model.Int && t.Kind != model.Long {
		return t.Logical
	}
	name, ok := strings.CutPrefix(t.ConnectName, "io.debezium.time.")
	if !ok {
		if name, ok = strings.CutPrefix(t.ConnectName, "org.apache.kafka.connect.data."); !ok {
			return t.Logical
		}
	}
	switch name {
	case "Date":
		return model.Logical{Name: "date"}
	case "Time", "Timestamp":
		return model.Logical{Name: strings.ToLower(name) + "-millis"}
	case "MicroTime", "MicroTimestamp", "MicroDuration":
		return model.Logical{Name: strings.ToLower(name[len("Micro"):]) + "-micros"}
	case "NanoTime", "NanoTimestamp", "NanoDuration":
		return model.Logical{Name: strings.ToLower(name[len("Nano"):]) + "-nanos"}
	}
	return t.Logical
}

// timeUnitDiffers reports whether two types count time in different units. Logical
// types must be of one clock. A connect.name is compared with any time or date.
func timeUnitDiffers(a, b *model.Type) bool {
	al, bl := effective(a), effective(b)
	aClock, aUnit := clock(al)
	bClock, bUnit := clock(bl)
	if al == a.Logical && bl == b.Logical {
		return aClock == bClock && aUnit != bUnit
	}
	return (aUnit != 0 || al.Name == "date") && (bUnit != 0 || bl.Name == "date") && aUnit != bUnit
}

// timeName returns the name by which a type states its unit.
func timeName(t *model.Type) string { return cmp.Or(t.Logical.Name, t.ConnectName) }
