package idempotency

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync"
)

// ErrTakenOver means that the handler's lease ended and another attempt owns the operation.
// Nothing more that the handler writes is committed, and the client gets 409.
var ErrTakenOver = errors.New("idempotency: another attempt has taken over the operation")

var (
	errNoOperation = errors.New("idempotency: the context is not that of a handler of this middleware")
	errFinished    = errors.New("idempotency: the handler has returned")
)

type (
	operationKey struct{}
	scopeKey     struct{}
)

// An operation is one attempt at a request.
type operation[Tx any] struct {
	scope
	identity
	handler
	m       *Middleware[Tx]
	outer   http.ResponseWriter // the router's
	request *http.Request
	body    []byte
	client  string

	// mu orders the calls of a handler's goroutines, so that none overwrites the error of another.
	mu sync.Mutex

	version int64
	point   string
	state   []byte
	lease   *lease
	steps   journal
	history history

	txID       sql.NullInt64 // of a transaction that follows a recovery point
	rowsBefore sql.NullInt64 // see mayHaveWritten
	ownCommit  error         // set if the handler has committed tx

	tx        Tx
	session   session // as tx began
	open      bool    // tx is in use
	lent      bool    // the handler has got tx
	keep      bool    // a refusal commits
	bypassed  bool    // the handler has answered the client itself
	committed bool    // a commit has, or may have, succeeded
	err       error   // ends the attempt, whatever the handler answers
}

// lockOperation returns the operation with mu locked, unless the attempt has failed.
func (m *Middleware[Tx]) lockOperation(ctx context.Context) (*operation[Tx], error) {
	op, ok := ctx.Value(operationKey{}).(*operation[Tx])
	if !ok || op.m != m {
		return nil, errNoOperation
	}
	op.mu.Lock()
	if err := cmp.Or(op.err, op.steps.failure); err != nil {
		op.mu.Unlock()
		return nil, err
	}
	return op, nil
}

// Tx returns the transaction for a handler's writes, given the request's context. It
// is the same one until the next recovery point, and inside a [Step] it is the step's. Its isolation
// level is the database's default, or that of [pavedroad.DB.WithIsolation].
//
// The middleware ends the transaction: the handler must not commit it or roll it back. The
// handler should not use the pool meanwhile, since that waits for a second connection.
//
// The handler may set its own search_path or role with SET LOCAL. If it commits all the same, the
// middleware logs an error and still stores a successful response. After any other ending the operation
// is never resumed, because its writes would repeat: [Settle] it.
//
// The deadline of the handler's context is the end of the lease, or the request's deadline if that is
// earlier. If a process freezes inside the transaction, PostgreSQL ends the transaction a second after
// the lease.
func (m *Middleware[Tx]) Tx(ctx context.Context) (tx Tx, err error) {
	op, err := m.lockOperation(ctx)
	if err != nil {
		return tx, err
	}
	defer op.mu.Unlock()
	if op.err = op.lend(ctx); op.err != nil {
		return tx, op.err
	}
	return op.tx, nil
}

// lend opens the transaction for the handler.
func (op *operation[Tx]) lend(ctx context.Context) error {
	running := op.steps.running
	if running != nil && running.IsCall {
		return misuse("it uses Tx inside call %q; write in a Step after the call", running.Name)
	}
	err := op.ensureTx(ctx)
	if err == nil && op.committed && !op.lent && running == nil {
		op.rowsBefore, err = op.writtenRows(ctx)
	}
	op.lent = err == nil
	return err
}

// Checkpoint commits the handler's writes together with a recovery point and its state,
// which is saved as JSON. It renews the lease and gives the connection back to the pool.
// Call it before each call to another service. If it fails, the handler must return.
// In new code, use [Step] and [Call].
//
// It fails if a resumed attempt has written under a point that an earlier attempt committed,
// unless the handler has decoded the state with [Middleware.RecoveryPoint].
//
// A repeat that changes no row passes that check. If the handler writes after a recovery point and then
// refuses without [KeepWrites], the refusal is stored and the write is rolled back. The middleware logs
// an error and counts idempotency_dropped_writes_total. Both checks read PostgreSQL's row counters. With
// track_counts off, or after a failed statement, any use of [Middleware.Tx] counts as a write.
func (m *Middleware[Tx]) Checkpoint(ctx context.Context, point string, state any) error {
	op, err := m.lockOperation(ctx)
	if err != nil {
		return err
	}
	defer op.mu.Unlock()
	if op.err = op.admitPoint(ctx, point); op.err == nil {
		op.err = op.checkpoint(ctx, point, state)
	}
	if op.err == nil {
		op.err = op.reach("after recovery point", point)
	}
	return op.err
}

// RecoveryPoint returns the operation's last recovery point and decodes its state into the
// pointer state, which may be nil. The point is "" if there is none. Every attempt enters the
// handler at the top, so a handler that calls Checkpoint must skip what the point has committed.
func (m *Middleware[Tx]) RecoveryPoint(ctx context.Context, state any) (string, error) {
	op, err := m.lockOperation(ctx)
	if err != nil {
		return "", err
	}
	defer op.mu.Unlock()
	op.history.asked = true
	if op.point != "" && state != nil {
		op.history.decoded = true
		if err := json.Unmarshal(op.state, state); err != nil {
			op.err = fmt.Errorf("idempotency: the state of recovery point %q: %w", op.point, err)
		}
	}
	return op.point, op.err
}

// DerivedKey returns the idempotency key for one step's call to another service: a UUID that
// is the same in every attempt, and differs by tenant, operation, key and step. If the request's
// key is a UUIDv7, so is the result, with the same time.
//
// It panics if ctx is not that of a middleware's handler, because a call without a key is unsafe.
func DerivedKey(ctx context.Context, step string) string {
	s, ok := ctx.Value(scopeKey{}).(scope)
	if !ok {
		panic(errNoOperation)
	}
	return s.derive(step)
}

// Tenant returns the tenant of a handler's request, or of a request from the resolver,
// which has no credentials. It returns "" for any other context.
func Tenant(ctx context.Context) string {
	s, _ := ctx.Value(scopeKey{}).(scope)
	return s.tenant
}

// KeepWrites lets the handler's refusal commit its writes, such as a declined order with its 402.
// It panics if ctx is not that of a middleware's handler.
func KeepWrites(ctx context.Context) {
	op, ok := ctx.Value(operationKey{}).(interface{ keepWrites() })
	if !ok {
		panic(errNoOperation)
	}
	op.keepWrites()
}

func (op *operation[Tx]) keepWrites() { op.keep = true }
