package catalog

import (
	"context"
	"errors"
	"sync"
)

// A Visit is the context of one request. Only its first read asks the store for changes.
// The caller sets Context, and passes the request's result through End.
type Visit struct {
	context.Context

	refreshed sync.Once
	stale     error // why the reads may lack changes
}

type visitKey struct{}

// Value implements context.Context.
func (v *Visit) Value(key any) any {
	if key == (visitKey{}) {
		return v
	}
	return v.Context.Value(key)
}

// End returns the error to answer with. Memory that may lack changes cannot show that a subject,
// a version, a schema or the target of a reference is absent, and clients would not retry that answer.
func (v *Visit) End(err error) error {
	if e, ok := errors.AsType[*Error](err); ok && v.stale != nil {
		switch e.Code {
		case CodeSubjectNotFound, CodeVersionNotFound, CodeSchemaNotFound, CodeInvalidSchema:
			return v.stale
		}
	}
	return err
}
