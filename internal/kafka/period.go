package kafka

import "time"

// A Period selects records by their time, from From up to To, without To. A zero time is no bound.
type Period struct{ From, To time.Time }

// Holds compares in milliseconds, as brokers do.
func (p Period) Holds(t time.Time) bool {
	return (p.From.IsZero() || t.UnixMilli() >= p.From.UnixMilli()) && (p.To.IsZero() || t.UnixMilli() < p.To.UnixMilli())
}

// storedTime undoes an overflow in the client, which keeps nanoseconds and so wraps around after the year 2262, as
// for a producer that gives microseconds. A million is 15625 << 6, so all but the 6 highest bits come back.
func storedTime(fetched time.Time) time.Time {
	const inverse = 0x790fb65668c26139 // of 15625, modulo 1<<64
	millis := int64(uint64(fetched.UnixNano())*inverse) >> 6
	if millis < fetched.UnixMilli() {
		millis += 1 << 58
	}
	return time.UnixMilli(millis)
}
