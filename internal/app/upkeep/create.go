package upkeep

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"
)

// create adds the partitions that are missing from now on, and returns them.
func (j job) create(ctx context.Context) ([]partition, error) {
	tx, err := j.begin(ctx)
	if err != nil {
		return nil, err
	}
	defer tx.Rollback(ctx)
	existing, now, err := j.table.partitions(ctx, tx)
	if err != nil {
		return nil, err
	}
	ahead := *cmp.Or(j.Ahead, &j.table.ahead)
	missing := j.table.missing(existing, now, now.Add(ahead))
	if j.DryRun {
		return missing, nil
	}
	for _, p := range missing {
		if _, err := tx.Exec(ctx, j.table.createSQL(p)); err != nil {
			return nil, fmt.Errorf("creating partition %s: %w", p.name, err)
		}
	}
	if err := tx.Commit(ctx); err != nil {
		return nil, err
	}
	return missing, nil
}

// missing returns the partitions that fill the gaps between two times. Each ends at a whole period
// in UTC, or where an existing one begins.
func (t table) missing(existing []partition, now, until time.Time) (missing []partition) {
	var newest partition
	if len(existing) > 0 {
		newest = existing[len(existing)-1]
	}
	for from := now.Truncate(t.period); !from.After(until); {
		to := from.Truncate(t.period).Add(t.period)
		next := slices.IndexFunc(existing, func(p partition) bool { return p.to.After(from) })
		if next >= 0 && !existing[next].from.After(from) {
			from = existing[next].to
			continue
		}
		if next >= 0 && existing[next].from.Before(to) {
			to = existing[next].from
		}
		if to.After(now) {
			missing = append(missing, partition{
				schema: t.schema, name: t.nameAt(from, existing), from: from, to: to,
				storage: cmp.Or(newest.storage, t.storage), tablespace: newest.tablespace,
			})
		}
		from = to
	}
	return missing
}

// nameAt gives a longer name where partitions were cut or named in another time zone.
func (t table) nameAt(from time.Time, existing []partition) string {
	name := "outbox_" + from.Format(t.stamp)
	aligned := from.Equal(from.Truncate(t.period))
	taken := slices.ContainsFunc(existing, func(p partition) bool { return p.name == name })
	if aligned && !taken {
		return name
	}
	return "outbox_" + from.Format("20060102_150405")
}

// createSQL attaches a new table, which holds up no writer. CREATE TABLE … PARTITION OF would lock the outbox.
func (t table) createSQL(p partition) string {
	create := fmt.Sprintf(`CREATE TABLE %s (LIKE %s INCLUDING ALL EXCLUDING IDENTITY EXCLUDING INDEXES EXCLUDING STATISTICS)`, p.identifier(), t)
	if p.storage != "" {
		create += " WITH (" + p.storage + ")"
	}
	if p.tablespace != "" {
		create += " TABLESPACE " + p.tablespace
	}
	own := fmt.Sprintf(`ALTER TABLE %s OWNER TO %s`, p.identifier(), t.owner)
	attach := fmt.Sprintf(`ALTER TABLE %s ATTACH PARTITION %s FOR VALUES FROM ('%s') TO ('%s')`,
		t, p.identifier(), p.from.Format(boundFormat), p.to.Format(boundFormat))
	return strings.Join([]string{create, own, attach}, "; ")
}
