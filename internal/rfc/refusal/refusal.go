// Package refusal defines the answers with which the standard lets a service refuse an idempotency key.
// The rules on OpenAPI documents and the probe share them.
package refusal

import (
	"net/http"
	"strings"
)

// The error codes that the standard fixes.
const (
	ReusedCode  = "idempotency_key_reused"
	ExpiredCode = "idempotency_key_expired"
)

// An Answer is what the standard requires of one refusal.
type Answer struct {
	Statuses   []int  // any one of them
	Code       string // empty if the code is the service's choice
	RetryAfter bool
}

// Malformed is the answer to a missing or malformed key.
func Malformed() Answer { return Answer{Statuses: []int{http.StatusBadRequest}} }

// InProgress is the answer to a key whose request is still running.
func InProgress() Answer { return Answer{Statuses: []int{http.StatusConflict}, RetryAfter: true} }

// Reused is the answer to a key that was used for a different request.
func Reused() Answer {
	return Answer{Statuses: []int{http.StatusUnprocessableEntity}, Code: ReusedCode}
}

// Expired is the answer to a key older than the TTL. declared is the contract's status, or 0 without a contract.
func Expired(declared int) Answer {
	if declared != 0 {
		return Answer{Statuses: []int{declared}, Code: ExpiredCode}
	}
	return Answer{Statuses: []int{http.StatusUnprocessableEntity, http.StatusGone}, Code: ExpiredCode}
}

// Carriers lists the members of a body that carry an error code. A carrier may be an object with carriers.
func Carriers() []string { return []string{"code", "error", "type"} }

// CodeOf returns the code in a carrier's value. The type of problem+json is a URI that ends in the code.
func CodeOf(value string) string { return value[strings.LastIndexAny(value, "/#:")+1:] }
