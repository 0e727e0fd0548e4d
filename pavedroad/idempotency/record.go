package idempotency

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

const (
	statusInProgress = "in_progress"
	statusCompleted  = "completed"
	statusExpired    = "expired"
)

const (
	byScope = ` WHERE tenant_id = $1 AND endpoint = $2 AND idem_key = $3`
	// unfinished avoids the predicate of the resolver's index, which the planner would prefer to the
	// primary key. Its scan visits the records of all running requests, and conflicts under SERIALIZABLE.
	unfinished = ` AND status NOT IN ('completed', 'expired')`
	// byOwner is the fence: it matches nothing after a takeover.
	byOwner = byScope + ` AND version = $4` + unfinished

	contentMigration = "idempotency/0002"
	hasContent       = `SELECT EXISTS (SELECT FROM pg_attribute WHERE attrelid = to_regclass('idempotency_keys') AND attname = 'content')
		AND to_regclass('idempotency_recent') IS NOT NULL`

	// The unique indexes decide who runs. The advisory locks only keep a copy from waiting for
	// the first request's commit. The timeout frees the key if the process freezes or is cut off.
	insertColumns = `INSERT INTO idempotency_keys (tenant_id, endpoint, idem_key, fingerprint, key_has_time, expires_at`
	insertValues  = `) SELECT $1::text, $2::text, $3::text, $4::bytea, $5::boolean, now() + make_interval(secs => $6)`
	insertLock    = ` WHERE pg_try_advisory_xact_lock($7) AND set_config('idle_in_transaction_session_timeout', $8, true) IS NOT NULL`
	insertByScope = insertColumns + insertValues + insertLock
	// Records without content have an index of their own, to which this statement adds nothing.
	// So under SERIALIZABLE its search conflicts with no other request.
	// $13 skips the search.
	insertByContent = insertColumns + `, content, host, host_routed` + insertValues + `, $9::bytea, $10::text, $11::boolean` + insertLock + `
		AND pg_try_advisory_xact_lock($12)
		AND ($13 OR NOT EXISTS (SELECT FROM idempotency_keys WHERE tenant_id = $1 AND idem_key = $3 AND content IS NULL))`
	insertEnd = ` ON CONFLICT DO NOTHING RETURNING ` + sessionColumns
	// insertAtHome returns no row, which is faster. It inserts only if the table is in the schema $14.
	insertAtHome = insertByContent + ` AND CASE WHEN has_schema_privilege(to_regnamespace($14::text), 'USAGE')
		THEN to_regclass('idempotency_keys') = to_regclass($14 || '.idempotency_keys') END ON CONFLICT DO NOTHING`

	currentStatus = `CASE WHEN expires_at < now() THEN 'expired' ELSE status END`
	// The last columns are whether the record is of another request, lacks content, and has the content for another host.
	selectColumns = `SELECT endpoint, ` + currentStatus + `, coalesce(locked_until <= clock_timestamp(), false),
		coalesce(response_code, 0), coalesce(response_headers, ''), response_body, fingerprint <> $4`
	selectByScope   = selectColumns + `, true, false FROM idempotency_keys` + byScope
	selectByContent = selectColumns + ` AND (content IN ($5, $6)) IS NOT TRUE AS differs, content IS NULL,
		(content = $5 AND host <> $7 AND (host_routed OR $8)) IS TRUE FROM ` + recordsOfKey + `
		WHERE endpoint = $2 OR content IN ($5, $6) OR content IS NULL AND (fingerprint = $4 OR $9 AND split_part(endpoint, ' ', 1) = $10)
		ORDER BY differs, endpoint <> $2, created_at`
	// selectSecondsLeft replaces the first word of either statement, for the cache.
	selectSecondsLeft = `SELECT date_part('epoch', expires_at) - date_part('epoch', now()),`
	// recordsOfKey holds the records of the tenant $1 and the key $3. Each half has its index.
	recordsOfKey = `(SELECT * FROM idempotency_keys WHERE tenant_id = $1 AND idem_key = $3 AND content IS NOT NULL
		UNION ALL SELECT * FROM idempotency_keys WHERE tenant_id = $1 AND idem_key = $3 AND content IS NULL) AS records`

	// lockRecord must not update: an insert waits for an uncommitted update, but not for a lock.
	lockRecord = `SELECT set_config('idle_in_transaction_session_timeout', $5, true), txid_current(), ` + sessionColumns + ` FROM idempotency_keys` + byOwner + ` FOR UPDATE`
	// A record that a handler committed by itself has no lease. It is never taken over, as its writes would repeat.
	takeOverRecord = `UPDATE idempotency_keys SET version = version + 1, locked_until = clock_timestamp() + make_interval(secs => $4)` + byScope + `
		AND EXISTS (SELECT FROM idempotency_keys` + byScope + unfinished + ` AND expires_at > now()
			AND locked_until <= clock_timestamp() - make_interval(secs => $5) FOR UPDATE SKIP LOCKED)
		RETURNING version, recovery_point, recovery_state, coalesce(response_headers, '')`
	checkpointRecord = `UPDATE idempotency_keys SET recovery_point = $5, recovery_state = $6, request = coalesce(request, $7),
		locked_until = clock_timestamp() + make_interval(secs => $8), response_headers = $9` + byOwner
	// After a takeover the lease keeps its end, which tells the runs on the two sides of a failover apart.
	completeRecord = `UPDATE idempotency_keys SET status = 'completed', response_code = $5, response_headers = $6, response_body = $7,
		locked_until = CASE WHEN version > 1 THEN clock_timestamp() END, recovery_state = NULL, request = NULL` + byOwner
	endRecordLease = `UPDATE idempotency_keys SET locked_until = clock_timestamp()` + byOwner + ` AND locked_until IS NOT NULL`
)

// errNotMigrated refuses a named operation, which could not find the record that Wrap or another name left.
var errNotMigrated = errors.New("idempotency: Handle needs migration " + contentMigration)

// A record is what an earlier request left. One that has not committed is only in progress.
type record struct {
	endpoint   string
	status     string
	differs    bool // it is of another request
	leaseEnded bool
	response   response

	secondsLeft sql.NullFloat64 // until it expires; read only for the cache
}

// claim makes the operation the owner of a new key, or returns the key's record.
func (op *operation[Tx]) claim(ctx context.Context) (*record, error) {
	if other, ok := op.m.uncommitted.Load(op.scope); ok {
		differs := !op.same(other.(*operation[Tx]).identity)
		return &record{status: statusInProgress, differs: differs}, nil
	}
	return op.insert(ctx)
}

// insert leaves a transaction open with the operation's record, or returns the existing record.
func (op *operation[Tx]) insert(ctx context.Context) (found *record, err error) {
	if err := op.begin(ctx); err != nil {
		return nil, err
	}
	defer func() {
		if driver.IsConflict(err) { // a copy has committed since the snapshot
			found, err = &record{status: statusInProgress}, nil
		}
		if found != nil || err != nil {
			op.rollback(ctx)
		}
	}()
	q := op.m.db.In(op.tx)
	byContent, err := op.m.upgrade.Applied(ctx, q)
	if err != nil {
		return nil, err
	}
	if !byContent && op.name != "" {
		return nil, errNotMigrated
	}
	if inserted, err := op.tryInsert(ctx, q, byContent, op.content, false); inserted || err != nil {
		return nil, err
	}
	found, content, err := op.find(ctx, q, byContent)
	if found != nil || err != nil {
		return found, err
	}
	if byContent { // the records of other operations may have been in the way, or the table is not at home
		if inserted, err := op.tryInsert(ctx, q, true, content, true); inserted || err != nil {
			return nil, err
		}
	}
	return &record{status: statusInProgress}, nil
}

// tryInsert gives way to any record of the key that lacks content, unless these have been searched.
func (op *operation[Tx]) tryInsert(ctx context.Context, q driver.Querier, byContent bool, content []byte, searched bool) (bool, error) {
	_, dated := keyTime(op.key)
	insert, values := insertByScope+insertEnd, []any{op.tenant, op.endpoint, op.key, op.fingerprint, dated, op.m.ttl(op.tenant).Seconds(), op.lockID(), op.idleTimeout()}
	if byContent {
		insert, values = insertByContent+insertEnd, append(values, content, op.host, op.hostRouted, scope{op.tenant, string(op.content), op.key}.lockID(), searched)
	}
	if home := op.m.home.schema(); home != "" && byContent && !searched && !op.session.mayChangeRole {
		if n, err := q.Exec(ctx, insertAtHome, append(values, home)...); n == 0 || err != nil {
			return false, err
		}
		op.session.schema = home
	} else if err := driver.QueryRow(ctx, q, op.session.columns(), insert, values...); errors.Is(err, sql.ErrNoRows) {
		return false, nil
	} else if err != nil {
		return false, err
	}
	op.version = 1
	op.m.home.note(op.session.schema)
	op.m.uncommitted.Store(op.scope, op)
	return true, nil
}

// find returns the operation's record, or else the content under which to insert one.
//
// A record without content knows a form by its exact bytes. Only the router knows which paths the
// record's route served, so any form with its method may be a retry, and is refused.
func (op *operation[Tx]) find(ctx context.Context, q driver.Querier, byContent bool) (found *record, content []byte, err error) {
	statement, values := selectByScope, []any{op.tenant, op.endpoint, op.key, op.fingerprint}
	if byContent {
		statement, values = selectByContent, append(values, op.content, op.contentAtHost(), op.host, op.hostRouted, op.isForm, op.request.Method)
	}
	if op.m.cache != nil {
		statement = strings.Replace(statement, "SELECT", selectSecondsLeft, 1)
	}
	content = op.content
	err = q.Query(ctx, func(row driver.Row) error {
		var r record
		var header string
		var lacksContent, otherHost bool
		columns := []any{&r.endpoint, &r.status, &r.leaseEnded, &r.response.status, &header, &r.response.body, &r.differs, &lacksContent, &otherHost}
		if op.m.cache != nil {
			columns = append([]any{&r.secondsLeft}, columns...)
		}
		err := row.Scan(columns...)
		switch host := patternHost(r.endpoint); {
		case err != nil || found != nil:
			return err
		case r.endpoint == op.endpoint:
		case otherHost:
			content = op.contentAtHost()
			return nil
		case lacksContent && host != "" && host != op.host:
			return nil
		}
		fields, err := url.ParseQuery(header)
		found, r.response.header = &r, http.Header(fields)
		return err
	}, statement, values...)
	return found, content, err
}

// idleTimeout is in milliseconds. It exceeds the lease, so that a live handler ends first.
func (op *operation[Tx]) idleTimeout() string {
	return strconv.FormatInt(min((op.m.options.Lease+time.Second).Milliseconds(), 1<<31-1), 10)
}

// takeOver acquires a record whose lease ended at least idle ago.
func (op *operation[Tx]) takeOver(ctx context.Context, idle time.Duration) error {
	var points string
	err := driver.QueryRow(ctx, op.m.db.Pool(), []any{&op.version, &op.point, &op.state, &points},
		takeOverRecord, op.tenant, op.endpoint, op.key, op.m.options.Lease.Seconds(), idle.Seconds())
	if errors.Is(err, sql.ErrNoRows) || driver.IsConflict(err) {
		return ErrTakenOver
	}
	if op.committed = err == nil; op.committed {
		op.steps, op.history = journalOf(op.point, op.state), historyOf(points, op.point)
		op.m.counts.takeovers.Add(1, op.label())
	}
	return err
}

// ensureTx opens the transaction that follows a recovery point. Its lock defers any takeover.
func (op *operation[Tx]) ensureTx(ctx context.Context) error {
	if op.open {
		return nil
	}
	if err := op.begin(ctx); err != nil {
		return err
	}
	err := driver.QueryRow(ctx, op.m.db.In(op.tx), append([]any{new(string), &op.txID}, op.session.columns()...), lockRecord, op.tenant, op.endpoint, op.key, op.version, op.idleTimeout())
	if errors.Is(err, sql.ErrNoRows) {
		return ErrTakenOver
	}
	return err
}

func (op *operation[Tx]) checkpoint(ctx context.Context, point string, state any) error {
	if point == "" {
		return errors.New("idempotency: a recovery point needs a name")
	}
	encoded, err := json.Marshal(state)
	if err != nil {
		return fmt.Errorf("idempotency: the state of recovery point %q: %w", point, err)
	}
	var request []byte
	if !op.committed {
		if request, err = encodeRequest(op.request, op.body); err != nil {
			return err
		}
	}
	op.history.add(point)
	if err := op.commit(ctx, checkpointRecord, point, encoded, request, op.m.options.Lease.Seconds(), op.history.encode()); err != nil {
		return err
	}
	op.point, op.state = point, encoded
	op.lease.renew()
	return nil
}

// transactionAborted is the SQLSTATE of each statement that follows a failed one.
const transactionAborted = "25P02"

// complete stores the response. A refusal is stored without the handler's writes, unless they are to be kept.
func (op *operation[Tx]) complete(ctx context.Context, r *response) error {
	if err := op.steps.checkFinal(r.status); err != nil {
		return err
	}
	switch {
	case op.steps.failure != nil:
	case r.status < 400 || op.keep || !op.lent:
		return op.storeWithWrites(ctx, r)
	case op.name == "":
		// Under Wrap, only a failed statement, such as a unique violation, drops the writes.
		if err := op.storeWithWrites(ctx, r); driver.State(err) != transactionAborted {
			return err
		}
	}
	return op.storeWithoutWrites(ctx, r)
}

func (op *operation[Tx]) store(ctx context.Context, r *response) error {
	return op.commit(ctx, completeRecord, r.status, r.storedHeader(), r.body)
}

// storeWithWrites also stores the response of a handler that has committed its writes itself.
func (op *operation[Tx]) storeWithWrites(ctx context.Context, r *response) error {
	err := op.store(ctx, r)
	if !driver.IsEnded(err) {
		return err
	}
	op.rollback(ctx)
	if op.ownCommit == nil {
		return fmt.Errorf("the handler has ended the middleware's transaction; remove its call of Rollback: %w", err)
	}
	op.log("writes and response are not committed together", op.ownCommit)
	return op.store(ctx, r)
}

func (op *operation[Tx]) storeWithoutWrites(ctx context.Context, r *response) error {
	dropsWrites := op.mayHaveWritten(ctx)
	if dropsWrites && op.steps.inUse() {
		return misuse("its refusal with %d would drop the writes after step %q; make them a step", r.status, op.point)
	}
	// A savepoint would keep the key meanwhile, but cost every request a round trip.
	op.rollback(ctx)
	if op.ownCommit != nil {
		return misuse("it refused with %d after a commit", r.status)
	}
	if !op.committed {
		if other, err := op.insert(ctx); err != nil {
			return err
		} else if other != nil {
			return ErrTakenOver
		}
	}
	err := op.store(ctx, r)
	if dropsWrites && !errors.Is(err, ErrTakenOver) { // a commit that reports a failure may have succeeded
		op.reportDroppedWrites(r.status)
	}
	return err
}

// commit updates the record, if the operation still owns it, and commits the transaction.
func (op *operation[Tx]) commit(ctx context.Context, update string, args ...any) error {
	if err := op.ensureTx(ctx); err != nil {
		return err
	}
	updated, err := op.execAsBegun(ctx, update, append([]any{op.tenant, op.endpoint, op.key, op.version}, args...))
	if err != nil {
		return err
	}
	if updated == 0 {
		return ErrTakenOver
	}
	op.closeTx()
	err = op.m.db.In(op.tx).Commit(ctx)
	op.committed = op.committed || !driver.IsConflict(err)
	return err
}

// endLease lets the next retry resume at once.
func (op *operation[Tx]) endLease(ctx context.Context) error {
	_, err := op.m.db.Pool().Exec(ctx, endRecordLease, op.tenant, op.endpoint, op.key, op.version)
	return err
}

func (op *operation[Tx]) begin(ctx context.Context) (err error) {
	op.tx, err = op.m.db.Begin(ctx)
	if op.open = err == nil; op.open {
		op.session.mayChangeRole, err = op.m.otherRoles.Holds(ctx, op.m.db.In(op.tx))
	}
	return err
}

func (op *operation[Tx]) rollback(ctx context.Context) {
	if op.open {
		op.closeTx()
		err := op.m.db.In(op.tx).Rollback(ctx) // a failure closes the connection, which also rolls back
		if driver.IsEnded(err) {
			op.noteOwnEnd(ctx)
		}
	}
}

func (op *operation[Tx]) closeTx() {
	op.open, op.lent = false, false
	op.m.uncommitted.CompareAndDelete(op.scope, op)
}
