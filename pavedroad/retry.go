package pavedroad

import (
	"time"

	"github.com/evctl/evctl/pavedroad/internal/retry"
)

// A RetryPolicy says how a relay or a consumer treats an event that keeps failing. The event's
// aggregate is parked, so that all others go on. The event is retried after as long a time as
// it has been failing, and in the end becomes a dead letter. The zero value holds the defaults.
type RetryPolicy struct {
	// MaxAttempts is the number of failures that make a dead letter. The default is 70, which
	// takes about an hour.
	MaxAttempts int
	// MinBackoff and MaxBackoff bound the time between two attempts. The defaults are 100 ms and 1 min.
	MinBackoff, MaxBackoff time.Duration
}

// Outage marks the error of a consumer's handler, or of a publisher, as the failure of a whole
// system and not of one event. An outage uses up no attempts. Outage(nil) is nil.
func Outage(err error) error { return retry.Outage(err) }
