package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

const (
	withoutKey = "without an idempotency key"
	deriveKey  = "derive the key from the order or message id, or store the key with the operation before the call and reuse the stored key"
	reuseKey   = "use one key for each payment: derive it from the payment's id, or commit it before the call and look it up on a repeat"
)

// A keyVerdict is the answer for one request. It is unsafe if it has a severity.
type keyVerdict struct {
	safe           bool
	severity       evctl.Severity
	reason, remedy string
	fresh          []keys.Origin
}

// missingKey is the verdict on a request that no key reaches.
func missingKey(e *link.Effect, severity evctl.Severity) keyVerdict {
	v := keyVerdict{severity: severity, reason: withoutKey, remedy: "send a key that identifies the operation and is the same on every attempt"}
	switch notes := e.Described().Notes; {
	case notes[note.Instead] != "":
		v.remedy = "call " + notes[note.Instead] + " with a key that identifies the operation and is the same on every attempt"
	case notes[note.NoKey] != "":
		v.remedy = "the SDK takes no key for this call: store the attempt under a unique id first, ask the vendor for the outcome before any repeat, and then file an exception (docs/reference/exceptions.md)"
	case notes[note.KeyName] != "":
		v.remedy = "send a key that identifies the operation and is the same on every attempt, as " + notes[note.KeyName]
	}
	return v
}

// judgePayment returns the verdict on the key of a payment. An error needs the fault on every path.
func judgePayment(e *link.Effect, origins []keys.Origin) keyVerdict {
	of := func(kind keys.Kind) []keys.Origin {
		return slices.DeleteFunc(slices.Clone(origins), func(o keys.Origin) bool { return o.Kind != kind })
	}
	v := keyVerdict{severity: evctl.Warning, remedy: deriveKey, fresh: of(keys.Fresh)}
	constant := of(keys.Constant)
	switch {
	case lacksKey(origins):
		return missingKey(e, evctl.Error)
	case only(origins, keys.Stable):
		return keyVerdict{safe: true, reason: "the key comes from " + origins[0].Text}
	case len(v.fresh) > 0 && !only(origins, keys.Fresh, keys.Constant, keys.Empty, keys.Absent):
		v.reason = fmt.Sprintf("with an idempotency key that is new on every call on some paths (%s)", v.fresh[0].Text)
	case slices.ContainsFunc(v.fresh, func(o keys.Origin) bool { return o.Spans }):
		v.reason = fmt.Sprintf("with an idempotency key that covers the retries of one run, but is new after a restart or a redelivery (%s)", v.fresh[0].Text)
	case len(v.fresh) > 0:
		v.severity, v.reason = evctl.Error, fmt.Sprintf("with an idempotency key that is new on every call (%s)", v.fresh[0].Text)
	case only(origins, keys.Empty, keys.Absent):
		v.reason = "with an idempotency key that its callers leave empty"
	case only(origins, keys.Constant, keys.Empty, keys.Absent):
		if v.reason = "with a constant idempotency key, so the receiver takes different operations for one"; !constant[0].Passed {
			v.severity = evctl.Error
		}
	case len(of(keys.Periodic)) > 0:
		v.reason = fmt.Sprintf("with an idempotency key from the current date, which a retry after the end of the period does not share (%s)", of(keys.Periodic)[0].Text)
		v.remedy = "take the period from the invoice or the job, not from the clock"
	case len(of(keys.Doubtful)) > 0:
		return keyVerdict{reason: "the key comes from " + of(keys.Doubtful)[0].Text, remedy: reuseKey}
	case len(of(keys.Unknown)) > 0:
		return keyVerdict{reason: "the key cannot be followed to its origin: it depends on " + of(keys.Unknown)[0].Text,
			remedy: "set the key on this request from a parameter or a stored record"}
	default:
		return keyVerdict{reason: "the key is missing or constant on some paths to the call", remedy: "set the key on every path, and in every caller"}
	}
	return v
}

// unfollowedPayments returns the answers for payment functions that are used as values, and
// that no call is known to reach, and for calls that are named like payments and lead nowhere.
func unfollowedPayments(p *link.Program) (out []link.Answer) {
	var values []*link.Site
	called := map[string]bool{}
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			if s.Notes[note.PaymentValue] != "" && !f.Generated {
				values = append(values, s)
			}
			if name := unresolvedPayment(s); name != "" && !f.Generated {
				out = append(out, link.Answer{Question: link.PaymentQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: name + " is named like a payment, and no implementation of it was found",
					Remedy: "lint the module that implements it together with this one, or review its key and file an exception"})
			} else if name := foreignPayment(p.ForeignCallee(s)); name != "" && !f.Generated && !has(s, catalog.Mutate) {
				out = append(out, link.Answer{Question: link.PaymentQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: name + " is named like a payment, and its SDK is not in the catalogue, so its idempotency key was not checked",
					Remedy: "declare the call with a sink (docs/reference/sinks.md), or review its key and file an exception"})
			}
			if !f.Generated && !f.Library && len(f.Callers) > 0 && slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
				return e.Kind == catalog.Mutate && takesKey(e) && isPayment(p, e) && e.Described().Notes[note.Idempotent] == "" && isGivenParams(p, e)
			}) && p.Escapes(f.Key) {
				out = append(out, link.Answer{Question: link.PaymentQuestion, Position: s.Pos, Subject: f.Subject(),
					Reason: f.Name + " is given the parameters of a payment, and is used as a value whose calls were not followed", Remedy: "call the function directly"})
			}
			for _, t := range s.Targets {
				if t.Library {
					called[t.Key] = true
				}
			}
		}
	}
	for _, s := range values {
		if key := s.Notes[note.PaymentValue]; !called[key] || p.Escapes(key) {
			out = append(out, link.Answer{Question: link.PaymentQuestion, Position: s.Pos, Subject: s.In.Subject(),
				Reason: "a payment function is used as a value whose calls were not followed", Remedy: "call the function directly"})
		}
	}
	return out
}

// judgePossiblePayment returns the verdict on a call that may move money and whose key is not safe.
// Such a call is never an error.
func (k keyOrigins) judgePossiblePayment(e *link.Effect, v keyVerdict) keyVerdict {
	conditions := e.Described().Notes[note.PaysIf]
	possible := conditions == ""
	for condition := range strings.SplitSeq(conditions, ",") {
		field, value, ok := strings.Cut(condition, ":")
		if !ok {
			continue
		}
		origins := k.tracer.Key(e, func(name string) bool { return name == field })
		if slices.ContainsFunc(origins, func(o keys.Origin) bool { return o.Kind == keys.Constant && o.Text == value }) {
			v.severity = min(v.severity, evctl.Warning)
			return v
		}
		possible = possible || !only(origins, keys.Absent, keys.Empty)
	}
	switch {
	case !possible:
		return keyVerdict{safe: true, reason: "a second call with these parameters bills nothing more"}
	case v.severity == evctl.Off:
		return v
	}
	return keyVerdict{reason: "the call may move money, and is made " + v.reason, remedy: v.remedy}
}
