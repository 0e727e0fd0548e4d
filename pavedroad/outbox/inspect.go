package outbox

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// InspectOptions say how an outbox is published. Without Slot and Relay, [Inspect] assumes change
// data capture if a publication has the outbox.
type InspectOptions struct {
	Slot      string // the connector's replication slot, which must exist
	Relay     bool   // a relay publishes the outbox
	Heartbeat string // the table into which the connector writes times; the default is cdc_heartbeat
}

// A Check is one measure of an outbox, with its verdict.
type Check struct {
	Name     string         `json:"name"`           // publisher, epoch, recovery, oldest_row, dead_letters, slot, heartbeat or wal_cap
	Slot     string         `json:"slot,omitempty"` // of a slot
	Value    float64        `json:"value"`          // seconds, bytes, events or the epoch; -1 for none
	Severity evctl.Severity `json:"severity"`       // info if all is well
	Text     string         `json:"text"`           // for people; says what to do
}

// The thresholds of the checks.
const (
	maxAge          = time.Minute // of an unpublished event, and of the heartbeat
	warningRetained = 5e9         // bytes of a slot
	maxRetained     = 25e9
)

// Inspect measures and judges an outbox and the replication slots of its server. It changes nothing.
//
// The checks are:
//
//   - publisher: an error if the server is a standby, or if no publication has the outbox.
//   - epoch: a warning if a row has a higher epoch than the database. An error if an older epoch follows
//     such a row, or if a fence has closed writes. This check reads each row.
//   - recovery: an error if a recovery has not finished.
//   - oldest_row: with a relay, an error above 60 s.
//   - dead_letters: an error if there is any.
//   - slot, for each slot of the server: a warning if it is inactive or retains over 5 GB, and an error
//     above 25 GB. An error too if the connector's slot is missing, inactive, unreserved or lost.
//   - wal_cap: a warning if there are slots, but no max_slot_wal_keep_size.
//   - heartbeat: a warning without the table. An error if the newest time in its first timestamp column
//     is over 60 s old.
//
// Inspect reads no rows of a service's own outbox table, and with a slot needs no such table.
func Inspect[Tx any](ctx context.Context, db pavedroad.DB[Tx], options InspectOptions) ([]Check, error) {
	if options.Relay && options.Slot != "" {
		return nil, failed(refuse("an outbox has a slot or a relay, not both"))
	}
	in := inspection{InspectOptions: options}
	in.Heartbeat = cmp.Or(in.Heartbeat, "cdc_heartbeat")
	err := operationOn(driver.DB[Tx](db))(ctx, sql.LevelReadCommitted, func(q driver.Querier, s state) error {
		in.state = s
		return in.measure(ctx, q)
	})
	slotOnly := errors.Is(err, errNoOutbox) && in.Slot != ""
	if slotOnly {
		err = in.measureServer(ctx, driver.DB[Tx](db).Pool())
	}
	if err != nil {
		return nil, failed(err)
	}
	captured := in.captured()
	if slotOnly {
		in.add("publisher", 0, "change data capture, in database %s", in.database).
			flag(true, evctl.Warning, "no table outbox was found, so its publication and epoch are not checked")
	} else {
		in.judgeWriter(captured)
		in.judgeRows(captured)
	}
	in.judgeSlots(captured)
	if captured {
		in.judgeHeartbeat()
	}
	return in.checks, nil
}

type inspection struct {
	InspectOptions
	state
	status    Status
	slots     []slot
	published bool
	reason    string  // of the first dead letter
	walCap    float64 // bytes; negative without a cap
	beats     bool    // the heartbeat's table exists
	beat      sql.NullFloat64

	checks []Check
}

const selectSettings = `SELECT current_database(), (SELECT setting::float8 * 1048576 FROM pg_settings WHERE name = 'max_slot_wal_keep_size'),
	coalesce((SELECT format('SELECT extract(epoch FROM clock_timestamp() - max(%I))::float8 FROM %I.%I', attname, nspname, relname)
		FROM pg_attribute JOIN pg_class c ON c.oid = attrelid JOIN pg_namespace n ON n.oid = relnamespace
		WHERE attrelid = to_regclass($1) AND atttypid IN ('timestamptz'::regtype, 'timestamp'::regtype) ORDER BY attnum LIMIT 1), '')`

func (in *inspection) captured() bool { return in.Slot != "" || !in.Relay && in.published }

func (in *inspection) measure(ctx context.Context, q driver.Querier) error {
	if err := driver.QueryRow(ctx, q, []any{&in.published}, `SELECT `+isPublished, in.schema); err != nil {
		return err
	}
	if err := in.measureServer(ctx, q); err != nil {
		return err
	}
	if in.isLibrary {
		return in.measureRows(ctx, q)
	}
	return nil
}

func (in *inspection) measureRows(ctx context.Context, q driver.Querier) (err error) {
	if err := in.readEpochs(ctx, q); err != nil {
		return err
	}
	if in.status, err = statusOf(ctx, q, countLettersAndRetries); err != nil {
		return err
	}
	return driver.QueryRow(ctx, q, []any{&in.reason},
		`SELECT coalesce((SELECT left(reason, 200) FROM outbox_dead_letters WHERE reason IS NOT NULL ORDER BY seq LIMIT 1), 'none yet')`)
}

// measureServer needs no outbox.
func (in *inspection) measureServer(ctx context.Context, q driver.Querier) (err error) {
	var selectBeat string
	if err := driver.QueryRow(ctx, q, []any{&in.database, &in.walCap, &selectBeat}, selectSettings, in.Heartbeat); err != nil {
		return err
	}
	if in.beats = selectBeat != "" && !in.Relay; in.beats {
		if err := driver.QueryRow(ctx, q, []any{&in.beat}, selectBeat); err != nil {
			return fmt.Errorf("reading the heartbeat: %w", err)
		}
	}
	in.slots, err = slotsOf(ctx, q)
	return err
}

// add appends a check that passes, and returns it.
func (in *inspection) add(name string, value float64, format string, args ...any) *Check {
	in.checks = append(in.checks, Check{Name: name, Value: value, Severity: evctl.Info, Text: fmt.Sprintf(format, args...)})
	return &in.checks[len(in.checks)-1]
}

// flag gives a check a severity and advice, if a fault holds and the check has no other.
func (c *Check) flag(fault bool, severity evctl.Severity, advice string) *Check {
	if fault && c.Severity == evctl.Info {
		c.Severity, c.Text = severity, c.Text+"; "+advice
	}
	return c
}

func (in *inspection) judgeWriter(captured bool) {
	publisher := "a relay"
	if captured {
		publisher = "change data capture"
	}
	in.add("publisher", 0, "%s, in database %s", publisher, in.database).
		flag(in.standby, evctl.Error, "the server is a standby, so ask the primary").
		flag(captured && !in.published, evctl.Error, "no publication has the outbox, so create one")
	fence := "no fence"
	if in.fence > 0 {
		fence = fmt.Sprint("fence at ", in.fence)
	}
	higher := fmt.Sprintf("rows have epoch %d, which Outbox.Epoch does not return, so recover with a higher one", in.highest.Int64)
	in.add("epoch", float64(in.epoch), "%d, %s", in.epoch, fence).
		flag(in.closed(), evctl.Error, "writes are closed, as on an old primary; only a recovery opens them").
		flag(in.highest.Int64 > in.epoch && in.newest.Valid && in.newest.Int64 < in.highest.Int64, evctl.Error, "the writers have gone back to an older epoch; "+higher).
		flag(in.highest.Int64 > in.epoch, evctl.Warning, higher)
	if in.last.Pending {
		in.add("recovery", 0, "not finished").flag(true, evctl.Error, "unless it is running, stop the connector and recover again")
	}
}

func (in *inspection) judgeRows(captured bool) {
	if !in.isLibrary {
		if !captured {
			in.add("oldest_row", -1, "not checked").flag(true, evctl.Warning, "only the service's own relay knows which rows it has published")
		}
		return
	}
	age := in.status.OldestAge
	in.add("oldest_row", age.Seconds(), "%s", age.Round(time.Second)).flag(!captured && age > maxAge, evctl.Error, "the limit is 1m0s, so check the relay and the broker")
	in.add("dead_letters", float64(in.status.DeadLetters), "%d", in.status.DeadLetters).
		flag(in.status.DeadLetters > 0, evctl.Error, "remove the cause that outbox_dead_letters.reason gives; the first reason: "+in.reason)
}

// judgeSlots judges the bytes of all slots, since they share the disk.
func (in *inspection) judgeSlots(captured bool) {
	ours := func(s slot) bool {
		return captured && s.database == in.database && (in.Slot == "" || s.name == in.Slot)
	}
	if captured && !slices.ContainsFunc(in.slots, ours) {
		in.add("slot", 0, "missing").flag(true, evctl.Error, "stop the connector and recover").Slot = in.Slot
	}
	for _, s := range in.slots {
		activity := "active"
		if s.reader == 0 {
			activity = "inactive"
		}
		in.add("slot", float64(s.retained), "%s, %s, retains %s", activity, s.status, bytesText(float64(s.retained))).
			flag(ours(s) && s.status == lost, evctl.Error, "stop the connector and recover").
			flag(s.retained > maxRetained, evctl.Error, "the limit is 25 GB, so repair its reader, or drop the slot and recover").
			flag(ours(s) && s.status == "unreserved", evctl.Error, "the next checkpoint may invalidate it, so repair the connector now").
			flag(ours(s) && s.reader == 0 && in.last.Pending, evctl.Error, "finish the recovery first").
			flag(ours(s) && s.reader == 0, evctl.Error, "start the connector").
			flag(s.retained > warningRetained, evctl.Warning, "that is over 5 GB, so check its reader").
			flag(s.reader == 0, evctl.Warning, "drop it if nothing reads it").Slot = s.name
	}
	if in.walCap >= 0 {
		in.add("wal_cap", in.walCap, "%s", bytesText(in.walCap))
	} else {
		in.add("wal_cap", -1, "none").flag(captured || len(in.slots) > 0, evctl.Warning, "a slot can fill the disk, so set max_slot_wal_keep_size")
	}
}

func (in *inspection) judgeHeartbeat() {
	const advice = "check the connector and its heartbeat.action.query"
	switch age := time.Duration(in.beat.Float64 * float64(time.Second)); {
	case !in.beats:
		in.add("heartbeat", -1, "no table %s with a timestamp", in.Heartbeat).flag(true, evctl.Warning, "a connector that hangs is not noticed")
	case !in.beat.Valid:
		in.add("heartbeat", -1, "none yet").flag(true, evctl.Error, advice)
	default:
		in.add("heartbeat", age.Seconds(), "%s ago", age.Round(time.Second)).flag(age > maxAge, evctl.Error, "the limit is 1m0s, so "+advice)
	}
}

func bytesText(n float64) string {
	if n < 1e9 {
		return fmt.Sprintf("%.1f MB", n/1e6)
	}
	return fmt.Sprintf("%.1f GB", n/1e9)
}
