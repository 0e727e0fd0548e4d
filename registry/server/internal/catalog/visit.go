package catalog

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
)

// A Visit is the context of one request. Only its first read asks the store for changes.
// It holds the request's shares of the budgets.
// The caller sets Context, passes the request's error through Explain, and calls Close once.
type Visit struct {
	context.Context

	refreshed sync.Once
	stale     error // why the reads may lack changes

	body, spareBody, schemas, answer share

	proposing   bool         // schemas is final
	comparisons atomic.Int32 // in progress; Close takes one off, so the last to end sees -1
}

// Close gives back the shares, that of schemas only when the request's comparisons have ended.
func (v *Visit) Close() {
	v.body.release()
	v.spareBody.release()
	v.answer.release()
	v.leave()
}

// leave ends the request or one of its comparisons.
func (v *Visit) leave() {
	if v.comparisons.Add(-1) < 0 {
		v.schemas.release()
	}
}

// visitOf returns nil outside a request.
func visitOf(ctx context.Context) *Visit {
	v, _ := ctx.Value(visitKey{}).(*Visit)
	return v
}

// spawn runs a comparison in a goroutine, which keeps the request's share of schemas.
func spawn(ctx context.Context, comparison func()) {
	v := cmp.Or(visitOf(ctx), new(Visit))
	v.comparisons.Add(1)
	go func() {
		defer v.leave()
		comparison()
	}()
}

type visitKey struct{}

// Value implements context.Context.
func (v *Visit) Value(key any) any {
	if key == (visitKey{}) {
		return v
	}
	return v.Context.Value(key)
}

// Explain returns the error to answer with. Memory that may lack changes cannot show that a subject,
// a version, a schema or the target of a reference is absent, and clients would not retry that answer.
// A deletion that memory has seen is answered like any other change.
func (v *Visit) Explain(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && v.stale != nil && !e.deleted {
		switch e.Code {
		case CodeSubjectNotFound, CodeVersionNotFound, CodeSchemaNotFound, CodeInvalidSchema:
			return v.stale
		}
	}
	return err
}
