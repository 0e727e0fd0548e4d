package kafka

import "time"

// A Period selects records by their time, from From up to To, without To. A zero time is no bound.
type Period struct{ From, To time.Time }

// Holds compares in milliseconds, as brokers do.
func (p Period) Holds(t time.Time) bool {
	return (p.From.IsZero() || t.UnixMilli() >= p.From.UnixMilli()) && (p.To.IsZero() || t.UnixMilli() < p.To.UnixMilli())
}

// storedTime drops the 6 highest bits of a time, which a producer sets only by giving nanoseconds.
// Released archives hold such times without those bits, and must still equal their topic.
func storedTime(fetched time.Time) time.Time {
	return time.UnixMilli(fetched.UnixMilli() % (1 << 58))
}
