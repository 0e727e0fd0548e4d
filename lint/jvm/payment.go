package jvm

import (
	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/rules"
)

// This file reports the payments without an idempotency key. No payment is proved safe, because the origin of a key is not followed.

// keyedOptions returns the expression that creates request options with a key in an SDK.
func keyedOptions(sdk string) string {
	if sdk == "com/adyen" {
		return "new RequestOptions().idempotencyKey(key)"
	}
	return "RequestOptions.builder().setIdempotencyKey(key).build()"
}

// judgePayments reports each payment that has no key. A payment whose options come from other code
// is undecided if no analysed code sets a key for its SDK, and is not reported otherwise.
func (j *jvmJudge) judgePayments() {
	seen := map[flow.Payment]bool{} // the compiler repeats the code of a finally block
	for _, p := range j.flow.Payments {
		if seen[p] || !hasSource(p.In) {
			continue
		}
		seen[p] = true
		at := position(p.In, p.Line)
		var f evctl.Finding
		switch {
		case p.Key == flow.KeyMissing:
			f = rules.MissingIdempotencyKey.At(at, "%s changes state in another system (%s) without an idempotency key", display(p.In), p.Label)
			f.Severity, f.Path = evctl.Error, p.Label
		case p.Key == flow.KeyUnknown && !j.flow.KeyedSDKs[p.SDK]:
			f = rules.Undecided.At(at, "undecided: the request options of %s are not followed, and no analysed code sets an idempotency key", p.Label)
			f.Path = string(link.PaymentQuestion)
		default:
			continue
		}
		f.Subject, f.Key, f.Confidence = subject(p.In), p.Label, link.High.String()
		f.Remedy = "pass " + keyedOptions(p.SDK) + " as the last argument, with a key that identifies the operation and is the same on every attempt"
		j.Findings = append(j.Findings, f)
	}
}
