package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
)

// ErrDiverged matches the error of a store that does not descend from the caller's position,
// as after a failover to a late replica or a point-in-time recovery.
var ErrDiverged = errors.New("the store lacks changes")

// errNoHistory says that a position is too old for the head's history, and that no copy has it.
// Earlier releases keep no copies.
var errNoHistory = errors.New("the store has no history of the revision")

// A Position is a state of one store. The zero value is before every write of any store.
type Position struct {
	Revision int64
	store    string
	commit   string // random: tells apart equal revisions of a database that was set back
}

// The head row lists the ids of the latest commits, newest first. Each time that the list has
// been replaced whole, a write keeps a copy, so the id of every commit stays known.
const (
	commitLength  = 8
	historyDepth  = 64
	historyLength = historyDepth * commitLength
)

// A copy of the history is a record of revision 0, which no reader of changes and no backup sees.
const (
	selectHead    = `SELECT id, format, revision, history FROM evctl_registry`
	insertHistory = `INSERT INTO evctl_registry_records (revision, kind, name, number, value) VALUES (0, 'history', '', $1, $2)
ON CONFLICT (kind, name, number) DO UPDATE SET value = excluded.value`
	selectHistory = `SELECT value FROM evctl_registry_records WHERE kind = 'history' AND name = '' AND number = $1`
)

const undefinedTable = "42P01" // a SQLSTATE

type head struct {
	store    string
	format   int
	revision int64
	history  string
}

func readHead(ctx context.Context, q querier, query string, args ...any) (h head, err error) {
	err = q.QueryRowContext(ctx, query, args...).Scan(&h.store, &h.format, &h.revision, &h.history)
	if e, ok := errors.AsType[*pgconn.PgError](err); ok && e.Code == undefinedTable || errors.Is(err, sql.ErrNoRows) {
		return h, fmt.Errorf("%w: the database holds no registry", ErrDiverged)
	} else if err != nil {
		return h, err
	}
	return h, checkFormat(h.format, Format)
}

func (h head) position() Position {
	return Position{h.revision, h.store, h.history[:min(commitLength, len(h.history))]}
}

// follows returns ErrDiverged or errNoHistory unless the head is shown to descend from a position.
func (h head) follows(ctx context.Context, q querier, p Position) error {
	switch {
	case p.store != "" && p.store != h.store:
		return fmt.Errorf("%w: it is another store, %s in place of %s", ErrDiverged, h.store, p.store)
	case h.revision < p.Revision:
		return fmt.Errorf("%w: it went back from revision %d to %d", ErrDiverged, p.Revision, h.revision)
	case p.Revision == 0:
		return nil
	}
	if h.revision-p.Revision >= int64(len(h.history)/commitLength) {
		h.revision = (p.Revision + historyDepth - 1) / historyDepth * historyDepth
		if err := q.QueryRowContext(ctx, selectHistory, h.revision).Scan(&h.history); errors.Is(err, sql.ErrNoRows) {
			return errNoHistory
		} else if err != nil {
			return err
		}
	}
	if offset := min(int(h.revision-p.Revision)*commitLength, len(h.history)); !strings.HasPrefix(h.history[offset:], p.commit) {
		return fmt.Errorf("%w: its history lacks this server's revision %d, and it has been written since", ErrDiverged, p.Revision)
	}
	return nil
}

// keepHistory is part of the write that leads to the head.
func (h head) keepHistory(ctx context.Context, conn *sql.Conn) (err error) {
	if h.revision%historyDepth == 0 {
		_, err = conn.ExecContext(ctx, insertHistory, h.revision, h.history)
	}
	return err
}
