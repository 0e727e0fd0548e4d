// Package usage marks an error as the caller's mistake, which ends a command with
// exit code 2. Package ci returns such an error to its callers as *ci.UsageError.
package usage

import "fmt"

// An Error is a mistake in arguments or configuration.
type Error struct {
	Err  error
	Hint string // what to do about it; may be empty
}

// Wrap marks err as a usage error.
func Wrap(err error, hint string) error { return &Error{Err: err, Hint: hint} }

// Errorf returns a usage error with a formatted message.
func Errorf(hint, format string, args ...any) error { return Wrap(fmt.Errorf(format, args...), hint) }

func (e *Error) Error() string { return e.Err.Error() }

// Unwrap returns the underlying error.
func (e *Error) Unwrap() error { return e.Err }

// Hints returns the hint, if there is one.
func (e *Error) Hints() []string {
	if e.Hint == "" {
		return nil
	}
	return []string{e.Hint}
}
