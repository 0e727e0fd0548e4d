package note

import (
	"slices"
	"strings"
)

// Notes that the rules about idempotency keys read. A flag has the value "true".
const (
	KeyName    = "key-name"   // the name of the header or field that the function sets, if no argument gives that name
	Sets       = "sets"       // the part of a message that the function sets, or "header" if the argument with the role key names it
	IDField    = "id-field"   // the field of the call's input by which the receiver recognises a repeat
	Pairs      = "pairs"      // flag: the arguments alternate between names and values, starting at the one with the role key
	Context    = "context"    // flag: the call also takes its key from a context.Context
	Payment    = "payment"    // the call moves money: "true", or Maybe
	PaysIf     = "pays-if"    // if Payment is Maybe: the settings that make the call move money, as Field:value,Field:value
	Minor      = "minor"      // flag: a second call is usually refused, or only leaves an unused object behind
	NoKey      = "no-key"     // flag: the SDK has no place for a key in this call
	Instead    = "instead"    // the method that does the same with a key
	Idempotent = "idempotent" // flag: a second call changes nothing more
	Keyed      = "keyed"      // flag: the SDK call takes its key in the argument with the role value, or in the context
	RetryLoop  = "retry-loop" // a loop retries the site: the loop's LINE:COLUMN if it surely ends on success, or else "true"

	PaymentValue = "payment-value" // the payment function that the site uses as a value
)

// Maybe is the Payment note of a call whose parameters decide whether it moves money.
const Maybe = "maybe"

// RequestID is the field by which a Protocol Buffers request is deduplicated
// (AIP-155). Outside of an RPC, a field of this name is not a key.
const RequestID = "RequestId"

// IsKeyHeader reports whether a header holds an idempotency key. Idempotent-Replayed does not.
func IsKeyHeader(name string) bool {
	name = strings.ToLower(name)
	return strings.Contains(name, "idempoten") && !strings.Contains(name, "replay")
}

// IsAboutMoney reports whether the full name of a function, with its import path, speaks of payments.
func IsAboutMoney(name string) bool {
	name = strings.ReplaceAll(strings.ToLower(name), "payload", "")
	words := []string{"pay", "charge", "refund", "debit", "withdraw", "billing", "bank", "wallet", "transactiongateway"}
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

// Notes that the catalogue gives a call that sends a request.
const (
	Method = "method" // the HTTP method, if the function fixes it
	Retry  = "retry"  // flag: the library sends the request again after a failure
)
