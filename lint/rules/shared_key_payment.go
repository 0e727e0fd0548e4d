package rules

// This file judges the idempotency key of a payment by the key's origins.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// The remedies for a key that is wrong, and for one that is doubtful.
const (
	deriveKey = "derive the key from the order or message id, or store the key with the operation before the call and reuse the stored key"
	reuseKey  = "use one key for each payment: derive it from the payment's id, or commit it before the call and look it up on a repeat"
)

// A keyVerdict is the answer for one request. It has one of three states:
//   - safe: the field safe is set;
//   - unsafe: the verdict has a severity, and becomes a finding;
//   - undecided: neither field is set.
type keyVerdict struct {
	safe     bool           // a repeat of the request does no harm
	severity evctl.Severity // the severity of the finding; evctl.Off if there is no finding
	reason   string         // a sentence or, if the verdict is unsafe, the end of the finding's message
	remedy   string
	fresh    []keys.Origin // the origins that generate a new key on every call
}

func (v keyVerdict) isUnsafe() bool { return v.severity != evctl.Off }

// missingKey is the verdict on a request that no key reaches.
func missingKey(request *link.Effect, severity evctl.Severity) keyVerdict {
	const stableKey = "a key that identifies the operation and is the same on every attempt"
	v := keyVerdict{severity: severity, reason: "without an idempotency key", remedy: "send " + stableKey}
	switch notes := request.Described().Notes; {
	case notes[note.Instead] != "":
		v.remedy = "call " + notes[note.Instead] + " with " + stableKey
	case notes[note.NoKey] != "":
		v.remedy = "the SDK takes no key for this call: store the attempt under a unique id first, ask the vendor for the outcome before any repeat, and then file an exception"
	case notes[note.KeyName] != "":
		v.remedy += ", as " + notes[note.KeyName]
	}
	return v
}

// judgePayment returns the verdict on the key of a payment. The verdict is an error only if
// the key is wrong on every path to the call.
func judgePayment(payment *link.Effect, origins []keys.Origin) keyVerdict {
	switch {
	case lacksKey(origins):
		return missingKey(payment, evctl.Error)
	case allOfKinds(origins, keys.Stable):
		return keyVerdict{safe: true, reason: "the key comes from " + origins[0].Text}
	case len(ofKind(origins, keys.Fresh)) > 0:
		return judgeFreshKey(origins)
	case allOfKinds(origins, keys.Constant, keys.Empty, keys.Absent):
		return judgeConstantKey(origins)
	}
	if periodic := ofKind(origins, keys.Periodic); len(periodic) > 0 {
		return keyVerdict{
			severity: evctl.Warning,
			reason:   fmt.Sprintf("with an idempotency key from the current date, which a retry after the end of the period does not share (%s)", periodic[0].Text),
			remedy:   "take the period from the invoice or the job, not from the clock",
		}
	}
	return undecidedKey(origins)
}

// judgeFreshKey returns the verdict on a key that is generated anew on at least one path.
func judgeFreshKey(origins []keys.Origin) keyVerdict {
	v := keyVerdict{severity: evctl.Warning, remedy: deriveKey, fresh: ofKind(origins, keys.Fresh)}
	spansRetries := func(o keys.Origin) bool { return o.Spans }
	isWrongOnEveryPath := allOfKinds(origins, keys.Fresh, keys.Constant, keys.Empty, keys.Absent)
	var fault string
	switch {
	case !isWrongOnEveryPath:
		fault = "is new on every call on some paths"
	case slices.ContainsFunc(v.fresh, spansRetries):
		fault = "covers the retries of one run, but is new after a restart or a redelivery"
	default:
		v.severity, fault = evctl.Error, "is new on every call"
	}
	v.reason = fmt.Sprintf("with an idempotency key that %s (%s)", fault, v.fresh[0].Text)
	return v
}

// judgeConstantKey returns the verdict on a key that is constant, empty or absent on every path.
func judgeConstantKey(origins []keys.Origin) keyVerdict {
	v := keyVerdict{severity: evctl.Warning, remedy: deriveKey}
	constants := ofKind(origins, keys.Constant)
	if len(constants) == 0 {
		v.reason = "with an idempotency key that its callers leave empty"
		return v
	}
	v.reason = "with a constant idempotency key, so the receiver takes different operations for one"
	// A constant that a caller passes is only a warning, because that caller may make the payment just once.
	if comesFromCaller := constants[0].Passed; !comesFromCaller {
		v.severity = evctl.Error
	}
	return v
}

// undecidedKey returns the verdict on a key that is neither safe nor known to be wrong.
func undecidedKey(origins []keys.Origin) keyVerdict {
	if doubtful := ofKind(origins, keys.Doubtful); len(doubtful) > 0 {
		return keyVerdict{reason: "the key comes from " + doubtful[0].Text, remedy: reuseKey}
	}
	if unknown := ofKind(origins, keys.Unknown); len(unknown) > 0 {
		return keyVerdict{
			reason: "the key cannot be followed to its origin: it depends on " + unknown[0].Text,
			remedy: "set the key on this request from a parameter or a stored record",
		}
	}
	return keyVerdict{reason: "the key is missing or constant on some paths to the call", remedy: "set the key on every path, and in every caller"}
}

// judgePossiblePayment softens a verdict that is not safe, for a call that may or may not move money.
// The catalogue may list the parameters under which the call pays, as "field:value,field:value".
// If one of them has that value, the verdict is at most a warning. If none of the listed fields is set,
// the call is safe. Otherwise the call is undecided.
func (k keyOrigins) judgePossiblePayment(call *link.Effect, v keyVerdict) keyVerdict {
	conditions := call.Described().Notes[note.PaysIf]
	mayPay := conditions == "" // without listed conditions, no parameter can rule out a payment
	for condition := range strings.SplitSeq(conditions, ",") {
		field, value, ok := strings.Cut(condition, ":")
		if !ok {
			continue
		}
		origins := k.tracer.Key(call, func(name string) bool { return name == field })
		pays := slices.ContainsFunc(origins, func(o keys.Origin) bool { return o.Kind == keys.Constant && o.Text == value })
		if pays {
			v.severity = min(v.severity, evctl.Warning)
			return v
		}
		isFieldSet := !allOfKinds(origins, keys.Absent, keys.Empty)
		mayPay = mayPay || isFieldSet
	}
	switch {
	case !mayPay:
		return keyVerdict{safe: true, reason: "a second call with these parameters bills nothing more"}
	case !v.isUnsafe(): // the verdict is undecided already
		return v
	}
	return keyVerdict{reason: "the call may move money, and is made " + v.reason, remedy: v.remedy}
}
