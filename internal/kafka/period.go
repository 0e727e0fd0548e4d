package kafka

import "time"

// A Period selects records by their time, from From up to To, without To. A zero time is no bound.
type Period struct{ From, To time.Time }

// Holds compares in milliseconds, as brokers do.
func (p Period) Holds(t time.Time) bool {
	return (p.From.IsZero() || t.UnixMilli() >= p.From.UnixMilli()) && (p.To.IsZero() || t.UnixMilli() < p.To.UnixMilli())
}
