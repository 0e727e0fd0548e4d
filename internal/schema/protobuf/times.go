package protobuf

import "google.golang.org/protobuf/reflect/protoreflect"

// MaxNanos is the largest value of nanos in a Timestamp or a Duration.
const MaxNanos = 999_999_999

// A TimeRange holds the values that the specification of Timestamp or Duration allows.
type TimeRange struct{ MinSeconds, MaxSeconds, MinNanos int64 }

// TimeRangeOf returns false unless the message is Timestamp or Duration, with the standard fields.
func TimeRangeOf(d protoreflect.MessageDescriptor) (TimeRange, bool) {
	has := func(number protoreflect.FieldNumber, kind protoreflect.Kind) bool {
		f := d.Fields().ByNumber(number)
		return f != nil && f.Kind() == kind && f.Cardinality() == protoreflect.Optional
	}
	isStandard := has(1, protoreflect.Int64Kind) && has(2, protoreflect.Int32Kind)
	switch d.FullName() {
	case "google.protobuf.Timestamp": // the years 1 to 9999
		return TimeRange{-62_135_596_800, 253_402_300_799, 0}, isStandard
	case "google.protobuf.Duration": // 10,000 years
		return TimeRange{-315_576_000_000, 315_576_000_000, -MaxNanos}, isStandard
	}
	return TimeRange{}, false
}

// HasTimes reports whether a message of the file can hold a Timestamp or a Duration.
func (f *File) HasTimes() bool {
	queue, seen := Ranked(f.Messages()), map[protoreflect.FullName]bool{}
	for ; len(queue) > 0; queue = queue[1:] {
		fields := queue[0].Fields()
		for i := range fields.Len() {
			m := fields.Get(i).Message()
			if m == nil || seen[m.FullName()] {
				continue
			}
			if _, isTime := TimeRangeOf(m); isTime {
				return true
			}
			seen[m.FullName()] = true
			queue = append(queue, m)
		}
	}
	return false
}
