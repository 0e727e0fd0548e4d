package outbox

// A layout holds the SQL in which the procedures differ between the library's outbox and a
// service's own table with the columns of Debezium's outbox router.
type layout struct {
	isLibrary            bool
	anchor               string // the table that has the operators' lock, and the last recovery in its comment
	rowEpoch, rowVersion string
	route                string // the column that decides the topic
	order                string // of rows, in which each aggregate's versions ascend

	selectEpochs string // of the newest row, and the highest
	// selectHorizon gives the time of the first row, whether no row was ever removed, and whether a relay has dead letters.
	selectHorizon string
}

func libraryLayout() layout {
	return layout{
		isLibrary: true, anchor: "outbox_buckets", rowEpoch: "writer_epoch", rowVersion: "aggregate_version", route: "topic", order: "seq",
		// A correction has the epoch of an earlier event, so it does not count as the newest row.
		selectEpochs: `SELECT (SELECT writer_epoch FROM outbox WHERE aggregate_version >= 0 ORDER BY seq DESC LIMIT 1),
			greatest((SELECT max(writer_epoch) FROM outbox), (SELECT max(writer_epoch) FROM outbox_dead_letters))`,
		selectHorizon: `SELECT first.created_at, CASE WHEN first.seq IS NOT NULL THEN first.seq = 1
				ELSE pg_sequence_last_value(pg_get_serial_sequence(to_regclass('outbox')::text, 'seq')::regclass) IS NULL END,
			EXISTS (SELECT FROM outbox_dead_letters)
			FROM (SELECT) one LEFT JOIN (SELECT seq, created_at FROM outbox ORDER BY seq LIMIT 1) first ON true`,
	}
}

const (
	envelopeEpoch   = `coalesce((payload::jsonb ->> 'writer_epoch')::bigint, 0)`
	envelopeVersion = `(payload::jsonb ->> 'aggregate_version')::bigint`
)

// routerLayout takes the order from the envelope: created_at is the start of a transaction, which
// may then have waited for the aggregate's previous version.
func routerLayout() layout {
	return layout{
		anchor: "outbox", rowEpoch: envelopeEpoch, rowVersion: envelopeVersion, route: "aggregatetype",
		order:         `greatest(` + envelopeEpoch + `, 1), ` + envelopeVersion + `, created_at, id`,
		selectEpochs:  `SELECT (SELECT ` + envelopeEpoch + ` FROM outbox ORDER BY created_at DESC LIMIT 1), max(` + envelopeEpoch + `) FROM outbox`,
		selectHorizon: `SELECT min(created_at)::timestamptz, false, false FROM outbox`,
	}
}
