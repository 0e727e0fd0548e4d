package idempotency

import (
	"net/http"
	"reflect"
)

// frameworkStatus reports whether a writer is, or wraps, that of echo or gin, whose handlers
// report a failure without writing. status is what a handler has set on that writer itself, or 0,
// and sent is whether the client has got it.
// The writers are known by their methods, so that the library depends on neither framework.
func frameworkStatus(w http.ResponseWriter) (status int, sent, inFramework bool) {
	switch w := w.(type) {
	case interface { // gin
		WriteHeaderNow()
		Status() int
		Written() bool
	}:
		if w.Written() || w.Status() != http.StatusOK {
			status = w.Status()
		}
		return status, w.Written(), true
	case interface { // echo
		Before(func())
		After(func())
	}:
		if v := reflect.Indirect(reflect.ValueOf(w)); v.Kind() == reflect.Struct {
			if committed, code := v.FieldByName("Committed"), v.FieldByName("Status"); committed.Kind() == reflect.Bool && committed.Bool() && code.CanInt() {
				status = int(code.Int())
			}
		}
		return status, status != 0, true
	case interface{ Unwrap() http.ResponseWriter }:
		return frameworkStatus(w.Unwrap())
	}
	return 0, false, false
}
