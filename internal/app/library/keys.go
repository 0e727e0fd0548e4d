package library

import "context"

// A Key is an idempotency key whose state another database lacks.
type Key struct {
	Tenant, Endpoint, Key, Status string
	Pruned                        bool // a pruner may have made the difference
	Repeated                      bool // the other database may have run the request on its own
}

// A keyRow is what one database knows of a key.
type keyRow struct {
	status  string // empty if there is no row
	version int64  // a takeover and a settlement increment it
	created int64  // in microseconds
	point   string // the recovery point with its state, or empty
	run     string // tells apart two runs that have the same version
	erased  bool   // run lacks the end of the lease, after an operator's retry or a completion by release 0.2
	aged    bool   // the pruner deletes the row if it is completed and timed, or leaves a tombstone if it is only completed
	timed   bool
	// tombstone tells the pruner's work from a settlement, which has the same status but stores headers.
	tombstone bool
}

// keyColumns fills a keyRow. Each takeover and each settlement ends its lease at another time.
// The pruner waits a day; the margin covers the time between two snapshots.
const keyColumns = `coalesce(status, ''), coalesce(version, 0), coalesce((extract(epoch FROM created_at) * 1e6)::bigint, 0),
	concat(recovery_point, md5(recovery_state)),
	concat_ws(' ', extract(epoch FROM locked_until), response_code, md5(response_body)),
	(version > 1 AND coalesce(locked_until, 'epoch') = 'epoch') IS TRUE,
	(expires_at < now() - interval '23 hours 55 minutes') IS TRUE, key_has_time IS TRUE,
	(status = 'expired' AND response_headers IS NULL) IS TRUE`

func (r *keyRow) targets(before ...any) []any {
	return append(before, &r.status, &r.version, &r.created, &r.point, &r.run, &r.erased, &r.aged, &r.timed, &r.tombstone)
}

func (r keyRow) unfinished() bool { return r.status == "in_progress" }

func (r keyRow) prunable() bool { return r.aged && (r.status == "completed" || r.tombstone) }

// missingIn compares two rows of a key. An unfinished key has nothing to lose if it has no recovery
// point, or if its only owner still has it in the other database, at that point.
func (r keyRow) missingIn(other keyRow) (missing, pruned, repeated bool) {
	switch {
	case other.status == "": // the other database may have completed an aged key, and pruned it
		return true, r.prunable() && r.timed, r.aged && r.timed
	case r.created != other.created:
		return true, false, true
	case r.version == other.version && r.status == other.status && r.point == other.point && r.run == other.run && !r.erased:
		return false, false, false
	case r.version == other.version && r.prunable() && other.prunable() && (r.tombstone || other.tombstone):
		return true, true, false
	case r.unfinished() && (r.point == "" || r.version == 1 && other.version == 1 && other.unfinished() && r.point == other.point):
		return false, false, false
	}
	return true, false, other.version > 1 || !other.unfinished()
}

// KeysMissingIn visits in order the keys that the other database lacks or has in another state.
func (s *Snapshot) KeysMissingIn(ctx context.Context, other *Snapshot, visit func(Key)) error {
	var tenants, endpoints, keys []string
	var rows []keyRow
	flush := func() error {
		var n int
		var theirs keyRow
		err := other.each(ctx, `SELECT n - 1, `+keyColumns+` FROM unnest($1::text[], $2::text[], $3::text[]) WITH ORDINALITY asked (tenant_id, endpoint, idem_key, n)
			LEFT JOIN idempotency_keys USING (tenant_id, endpoint, idem_key) ORDER BY n`, []any{tenants, endpoints, keys}, theirs.targets(&n), func() error {
			if missing, pruned, repeated := rows[n].missingIn(theirs); missing {
				visit(Key{tenants[n], endpoints[n], keys[n], rows[n].status, pruned, repeated})
			}
			return nil
		})
		tenants, endpoints, keys, rows = tenants[:0], endpoints[:0], keys[:0], rows[:0]
		return err
	}
	var tenant, endpoint, key string
	var row keyRow
	err := s.each(ctx, `SELECT tenant_id, endpoint, idem_key, `+keyColumns+` FROM idempotency_keys ORDER BY 1, 2, 3`, nil,
		row.targets(&tenant, &endpoint, &key), func() error {
			tenants, endpoints, keys, rows = append(tenants, tenant), append(endpoints, endpoint), append(keys, key), append(rows, row)
			if len(rows) < LookupBatch {
				return nil
			}
			return flush()
		})
	if err != nil {
		return err
	}
	return flush()
}
