// Package retry holds the failure model of the relay and the inbox: which failures use up an
// attempt, when the next attempt is due, and when an event becomes a dead letter.
//
// An event that steps aside waits in the table of dead letters, so that an older release keeps its
// order too. A dead letter records whether its Consumer reads the type, so that no other Consumer
// of that name skips it.
package retry

import (
	"cmp"
	sqldriver "database/sql/driver"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// A Policy is a pavedroad.RetryPolicy.
type Policy struct {
	MaxAttempts            int
	MinBackoff, MaxBackoff time.Duration
}

// Valid reports whether no field is negative.
func (p Policy) Valid() bool { return p.MaxAttempts >= 0 && p.MinBackoff >= 0 && p.MaxBackoff >= 0 }

// A History is what is stored of the failures of an event.
type History struct {
	Attempts int     // that were used up
	Seconds  float64 // since the first failure
}

// A Verdict is the consequence of a failure.
type Verdict struct {
	History
	Wait   time.Duration // until the next attempt
	Dead   bool          // no attempt is left
	Reason string        // for a TEXT column
}

// Judge adds a failure to a history. The wait follows the time and not the attempts, so it also
// doubles during an outage.
func (p Policy) Judge(h History, failure error, usesAttempt bool) Verdict {
	v := Verdict{History: h, Reason: Storable(failure.Error())}
	least := cmp.Or(p.MinBackoff, 100*time.Millisecond)
	v.Wait = min(max(time.Duration(h.Seconds*float64(time.Second)), least), cmp.Or(p.MaxBackoff, max(least, time.Minute)))
	if usesAttempt {
		v.Attempts++
		if v.Dead = v.Attempts >= cmp.Or(p.MaxAttempts, 70); v.Dead {
			v.Reason = fmt.Sprintf("attempt %d was the last: %s", v.Attempts, v.Reason)
		}
	}
	return v
}

// Storable shortens a reason, and removes what a TEXT column rejects.
func Storable(reason string) string {
	const limit = 4096
	return strings.ToValidUTF8(strings.ReplaceAll(reason[:min(len(reason), limit)], "\x00", `\0`), "\uFFFD")
}

// Outage is pavedroad.Outage.
func Outage(err error) error {
	if err == nil {
		return nil
	}
	return outage{err}
}

type outage struct{ error }

func (e outage) Unwrap() error { return e.error }

// IsOutage reports whether [Outage] has marked an error.
func IsOutage(err error) bool { return errors.As(err, new(outage)) }

// DatabaseDown reports whether a server said that it cannot work: it is starting, stopping,
// full, read-only or cut off.
func DatabaseDown(err error) bool {
	return slices.Contains([]string{"08000", "08001", "08003", "08004", "08006", "08007", "25006", "53100", "53300", "57P01", "57P02", "57P03"}, driver.State(err))
}

// Disconnected reports whether a connection failed, be it to the database or to another system.
func Disconnected(err error) bool {
	return errors.As(err, new(*net.OpError)) || errors.As(err, new(*pgconn.ConnectError)) || pgconn.SafeToRetry(err) ||
		slices.ContainsFunc([]error{io.EOF, io.ErrUnexpectedEOF, sqldriver.ErrBadConn, pgconn.ErrConnClosed}, func(cause error) bool { return errors.Is(err, cause) })
}

// Usable returns the SQL condition that some tables exist, and that the role may read and write them.
func Usable(tables ...string) string {
	var terms []string
	for _, table := range tables {
		terms = append(terms, `(SELECT bool_and(has_table_privilege(to_regclass('`+table+`'), p)) IS TRUE FROM unnest('{SELECT,INSERT,UPDATE,DELETE}'::text[]) p)`)
	}
	return strings.Join(terms, " AND ")
}

// Wake ends a sleep.UntilWoken on a channel with a buffer of one, now or when it starts.
func Wake(wake chan<- struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}
