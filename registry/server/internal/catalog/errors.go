package catalog

import (
	"context"
	"errors"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/store"
)

// An Error is a failure with the status and body that clients expect. Every error of
// a Catalog's methods is one.
type Error struct {
	Status   int             `json:"-"`
	Code     int             `json:"error_code"`
	Message  string          `json:"message"`
	Findings []evctl.Finding `json:"-"` // of a refused registration
	Cause    error           `json:"-"` // of a status 500; for the log, not for the client

	deleted bool // what is not found is known to be deleted
}

func (e *Error) Error() string {
	if e.Cause != nil {
		return e.Message + ": " + e.Cause.Error()
	}
	return e.Message
}

func (e *Error) Unwrap() error { return e.Cause }

// The values of Error.Code.
const (
	CodeIncompatible      = 409
	CodeSubjectNotFound   = 40401
	CodeVersionNotFound   = 40402
	CodeSchemaNotFound    = 40403
	CodeSubjectDeleted    = 40404
	CodeSubjectNotDeleted = 40405
	CodeVersionDeleted    = 40406
	CodeVersionNotDeleted = 40407
	CodeNoConfig          = 40408
	CodeNoMode            = 40409
	CodeInvalidSchema     = 42201
	CodeInvalidVersion    = 42202
	CodeInvalidLevel      = 42203
	CodeInvalidMode       = 42204
	CodeNotPermitted      = 42205
	CodeReferenced        = 42206
	CodeIDMismatch        = 42207
	CodeInvalidSubject    = 42208
	CodeTooLarge          = 42209
	CodeInvalidRuleSet    = 42210
	CodeContextNotEmpty   = 42211
	CodeBusy              = 42901
	CodeStore             = 50001
	CodeTimeout           = 50002
)

// Errorf returns an Error whose status is the first three digits of the code.
func Errorf(code int, format string, args ...any) *Error {
	status := code
	if status > 999 {
		status /= 100
	}
	return &Error{Status: status, Code: code, Message: fmt.Sprintf(format, args...)}
}

// failure turns an error of the store or the context into an Error.
func failure(err error) error {
	if _, known := errors.AsType[*Error](err); known || err == nil {
		return err
	}
	e := Errorf(CodeStore, "Error in the backend data store")
	if errors.Is(err, context.DeadlineExceeded) || errors.Is(err, context.Canceled) {
		e = Errorf(CodeTimeout, "Operation timed out")
	} else if errors.Is(err, store.ErrDiverged) {
		e.Message += ": it lacks changes that this server knows, and needs recovery by an operator"
	}
	e.Cause = err
	return e
}

// HasCode reports whether err is an [*Error] with the code.
func HasCode(err error, code int) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Code == code
}

// deletedIf marks the Error for something that is not found, if memory has seen its deletion.
func deletedIf(deleted bool, notFound error) error {
	if e, ok := errors.AsType[*Error](notFound); ok {
		e.deleted = deleted
	}
	return notFound
}

func subjectNotFound(subject string) error {
	return Errorf(CodeSubjectNotFound, "Subject '%s' not found.", subject)
}

func versionNotFound(number int) error {
	return Errorf(CodeVersionNotFound, "Version %d not found.", number)
}

func schemaNotFound(id any) error { return Errorf(CodeSchemaNotFound, "Schema %v not found", id) }

func invalidSchema(format string, args ...any) error {
	return Errorf(CodeInvalidSchema, "Invalid schema, details: "+format, args...)
}

func invalidVersion(text string) error {
	return Errorf(CodeInvalidVersion, `The specified version '%s' is not a valid version id. Allowed values are between [1, 2^31-1] and the string "latest"`, text)
}

func noMatch() error { return Errorf(CodeSchemaNotFound, "Schema not found") }

// wrongMode says that a scope's mode forbids a write.
func wrongMode(scope, problem string) error {
	context, name := Split(scope)
	if name == "" {
		name = "null"
	}
	return Errorf(CodeNotPermitted, "Subject %s in context %s %s", name, context, problem)
}
