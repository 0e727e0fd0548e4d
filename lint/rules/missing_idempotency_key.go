package rules

import (
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// MissingIdempotencyKey reports a request that changes another system, and whose repeat that system cannot recognise.
var MissingIdempotencyKey = evctl.Rule{
	ID:       "lint/missing-idempotency-key",
	Severity: evctl.Warning,
	Doc: `A request changes state in another system and carries no idempotency key, or a payment carries a key that a repeat does not share.

After a timeout, the caller does not know whether the request succeeded. A retry by the caller, its own caller, a proxy
or a queue then charges, pays or ships twice.

Send a key that identifies the operation: generate it once, store it with the operation, and send the same key on every
attempt. In HTTP, use the ` + "`Idempotency-Key`" + ` header; many APIs have their own field.

The rule checks POST and PATCH requests, the SDKs of Stripe, Adyen, PayPal, Razorpay and Square, AWS operations that take a client
token, and RPCs whose names say that they move money. The key that a Stripe or AWS SDK generates covers only the SDK's own
retries, so it does not count. A gRPC key is any metadata pair, or a request field such as ` + "`request_id`" + `.
A call of another SDK that sends HTTP is undecided if its name says that it moves money, as ` + "`Refunds.Create`" + ` does.

A payment is an error: an SDK call that moves money, an RPC such as ` + "`CreatePayment`" + `, or a POST to a path such as
` + "`/refunds`" + `. A warning is an SDK call that creates a customer, an invoice or a job, or a path that names an order or the like.
The rest are notes, which ` + "`-v`" + ` lists: many POST requests only read, or are safe to repeat. A severity in ` + "`evctl.yaml`" + `
applies to all three.

The key must reach the call itself, through its parameters, options or headers. A key that is set on another value, or after
the call, does not count. A request that moves no money may carry any key.

The rule skips read and sign-in paths (` + "`/search`" + `, ` + "`/oauth2/token`" + `) and services that take no key: chat, SMS and mail.
For generated clients, and for wrappers that are given an SDK's parameters, it checks their callers instead.

## Verdicts

Lint follows a payment's key backwards from the call, through variables, fields, helpers, callers, function values, options and iterators.

| The payment's key | Verdict |
|---|---|
| comes from a parameter, the request or stored state, even if it is hashed or has a constant prefix | safe |
| is looked up in a store; if none is found, a random key or a new row is committed on every path to the call | safe |
| is missing or constant | error |
| is random or read from the clock, even if it is mixed with an id or passed by every caller | error |
| is random, but spans the retries of one run or is only a fallback | warning |
| is a constant that callers pass, or holds the current day or month | warning |
| is missing on some paths, or depends on a counter, a context value or a call that lint cannot read | undecided |
| is a parameter, and the function is also called through a value that lint cannot follow, such as one in a channel | undecided |
| is stored, but lint cannot prove the lookup and the commit | undecided |
| is the id of a row that each attempt inserts, or a column that the statement changes | undecided |
| is the same for the different payments of a loop, or is only the request's method and path | undecided |
| holds an attempt count, a client address, a trace id or ` + "`X-Request-Id`" + ` | undecided |
| comes from a memory address, or from the response to a request that does more than read | undecided |
| may be added only by a ` + "`RoundTripper`" + ` or a gRPC interceptor | undecided |

If only a function's name, such as ` + "`CreatePayout`" + `, shows that a request is a payment, an error becomes a warning.
A call such as ` + "`Charge`" + ` is undecided if it goes through an interface or a function field that nothing in the module implements.

A Stripe call that the catalogue does not list is undecided unless it has a safe key. Lint skips such a call if its name
says that it reads, sets an object's state, or makes a session, a link, a token or a payment method.

Lint recognizes a payment of an uncatalogued SDK only by its name. [Declare](https://github.com/evctl/evctl/blob/main/docs/reference/sinks.md)
such a call with the effect ` + "`mutate`" + `.

## Where the key goes

| Call | Key |
|---|---|
| Stripe: package functions, ` + "`client.API`" + `, ` + "`stripe.Client`" + ` | ` + "`SetIdempotencyKey`" + `, or ` + "`IdempotencyKey`" + ` in the call's parameters |
| Adyen | ` + "`IdempotencyKey`" + ` on the input, or ` + "`common.WithIdempotencyKey`" + ` |
| PayPal (` + "`plutov/paypal`" + `) | the request id argument of the ` + "`…WithPaypalRequestId`" + ` methods |
| Razorpay | ` + "`X-Refund-Idempotency`" + ` or ` + "`X-Transfer-Idempotency`" + ` in the extra headers |
| Square | ` + "`IdempotencyKey`" + ` in the request |
| AWS operations with a client token | ` + "`ClientToken`" + `, ` + "`ClientRequestToken`" + ` or ` + "`IdempotencyToken`" + ` |
| gRPC | a metadata pair, or a request field such as ` + "`idempotency_key`" + ` or ` + "`request_id`" + ` |
| HTTP | a header, form value or body field such as ` + "`Idempotency-Key`" + ` |

## An event's id

In Go, two faults of [an event's id](https://github.com/evctl/evctl/blob/main/docs/reference/lint.md#event-ids) are warnings:

- **The id is constant.** A FIFO queue or a consumer then discards different events as repeats. Build the id from what identifies the event.
- **A relay sends no id.** Send the outbox row's id in a header. Lint reports this only if it sees the whole message and
  the payload of every insert into the outbox. Silence does not show that an id is sent.

Kafka's idempotent producer is not enough, so lint does not check that setting. The broker drops only the client's own resends
within one producer session. A row that a relay sends again, after a restart or a failed delete, is a new record.

## Java and Kotlin

` + "```java" + `
RequestOptions options = RequestOptions.builder().setIdempotencyKey("refund-" + order.id()).build();
stripe.refunds().create(params, options);
` + "```" + `

With Adyen, pass ` + "`new RequestOptions().idempotencyKey(key)`" + `. Lint checks the calls of these two SDKs that always count as payments,
and no other request. It does not follow a key's origin, so a random key is not reported, and no payment is listed as safe.

| The payment's request options | Verdict |
|---|---|
| are absent, or the method or a helper creates them without a key | warning; error with ` + "`lint.jvm.strict`" + ` |
| get a key in the method or that helper | not reported |
| come from other code, or pass through it | undecided if no analysed code sets a key for that SDK; otherwise not reported |

## Python

Pass ` + "`idempotency_key=key`" + ` to Stripe's call, or put that key into the ` + "`options`" + ` of a ` + "`StripeClient`" + ` call.
Lint checks only Stripe's payments, and does not follow a key's origin.

## With pavedroad

The key of a ` + "`Call`" + `, the result of a step and ` + "`DerivedKey`" + ` count as the same in every retry. ` + "`idempotency.Transport`" + ` counts
as a retrying layer that adds a key to every HTTP request of the module. A payment still needs its own key.`,
}

func checkMissingIdempotencyKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	c := requestCheck{keyOrigins: newKeyOrigins(p), report: report}
	reportEventIDs(p, MissingIdempotencyKey, report)
	p.Answers = append(p.Answers, unfollowedPayments(p)...)
	for _, f := range p.Funcs {
		if !f.Generated && !f.Library {
			c.checkFunc(f)
		}
	}
}

// A requestCheck judges the keys of a program's outgoing requests.
type requestCheck struct {
	keyOrigins
	report func(evctl.Finding, link.Confidence)
}

// checkFunc judges the requests of a function. An unsafe payment gets a finding, unless [KeyMintedPerAttempt]
// reports it. Any other payment gets an answer: safe or undecided. Similar requests that move no money share one finding.
func (c requestCheck) checkFunc(f *link.Func) {
	var reported []*link.Effect
	occurrences := map[string]int{} // counts the findings with one Finding.Key, to give each its own fingerprint
	for _, request := range requestsOf(c.Program, f) {
		payment := isPayment(c.Program, request)
		if !payment && isCoveredBy(reported, request) {
			continue
		}
		v := c.judge(request)
		call := request                      // the effect at which the finding or the answer stands
		if request.Kind == catalog.Request { // http.NewRequest only builds the request, so report the call that sends it
			call = sendOf(f, request)
		}
		if !v.isUnsafe() {
			if payment {
				c.Answers = append(c.Answers, paymentAnswer(call, v))
			}
			continue
		}
		if c.isGeneratedPerAttempt(v) {
			continue
		}
		finding := missingKeyFinding(call, v)
		occurrences[finding.Key]++
		if n := occurrences[finding.Key]; n > 1 {
			finding.Key += strconv.Itoa(n)
		}
		reported = append(reported, request)
		c.report(finding, call.Confidence)
	}
}

// isCoveredBy reports whether a similar request of at least the same severity is reported already.
func isCoveredBy(reported []*link.Effect, request *link.Effect) bool {
	return slices.ContainsFunc(reported, func(other *link.Effect) bool {
		neitherTakesKey := !hasKeyParameter(other) && !hasKeyParameter(request)
		isSimilar := other.Sink == request.Sink || neitherTakesKey
		if !isSimilar {
			return false
		}
		// A harmful repeat is a warning, and any other is a note. A note does not cover a warning.
		return repeatIsHarmful(other) || !repeatIsHarmful(request)
	})
}

// isGeneratedPerAttempt reports whether the verdict is about a key that is generated anew for each call,
// and [KeyMintedPerAttempt] already reports every place that generates the key.
func (c requestCheck) isGeneratedPerAttempt(v keyVerdict) bool {
	for _, origin := range v.fresh {
		isReported := slices.ContainsFunc(link.Shared(c.Program, generatedPerAttempt), func(m generatedKey) bool { return origin.MadeAt(m.generator.Pos) })
		if !isReported {
			return false
		}
	}
	return len(v.fresh) > 0
}

// paymentAnswer returns the answer about a payment that is safe or undecided.
func paymentAnswer(call *link.Effect, v keyVerdict) link.Answer {
	a := link.Answer{Question: link.PaymentQuestion, Position: call.Site.Pos, Subject: call.Site.In.Subject(), Safe: v.safe, Reason: v.reason, Remedy: v.remedy}
	return a.Showing(call.Chain())
}

// missingKeyFinding returns the finding for an unsafe verdict.
func missingKeyFinding(call *link.Effect, v keyVerdict) evctl.Finding {
	f := call.Site.In
	finding := f.About(MissingIdempotencyKey.At(call.Site.Pos, "%s changes state in another system (%s) %s", f.Name, call.Sink, v.reason), call)
	finding.Severity, finding.Path, finding.Remedy = v.severity, call.Sink, v.remedy
	for _, origin := range v.fresh {
		finding.Related = append(finding.Related, evctl.Related{Position: origin.Position, Message: "generated here"})
	}
	return finding
}

// judge returns the verdict on a request. Any key will do for a request that moves no money.
func (c requestCheck) judge(request *link.Effect) keyVerdict {
	notes := request.Described().Notes
	if notes[note.Idempotent] != "" {
		return keyVerdict{safe: true, reason: "the vendor refuses a second call with the same id"}
	}
	origins := c.originsOf(request)
	if !isPayment(c.Program, request) {
		if lacksKey(origins) {
			return judgeNonPayment(request)
		}
		return keyVerdict{} // no finding; checkFunc records answers only for payments
	}
	v := judgePayment(request, origins)
	if !isCertainPayment(c.Program, request) { // only a function's name suggests the payment, which is too little for an error
		v.severity = min(v.severity, evctl.Warning)
	}
	mayMoveNothing := notes[note.Payment] == note.Maybe || seemsToRead(request)
	if !v.safe && mayMoveNothing {
		return c.judgePossiblePayment(request, v)
	}
	return v
}

// judgeNonPayment returns the verdict on a request that moves no money and has no key.
func judgeNonPayment(request *link.Effect) keyVerdict {
	if repeatIsHarmful(request) {
		return missingKey(request, evctl.Warning)
	}
	return missingKey(request, evctl.Info)
}
