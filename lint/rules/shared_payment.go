package rules

// This file recognises the requests that move money.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// isPayment reports whether a request is a certain or a likely payment. A plain HTTP request is
// a likely payment if the name of its function, such as CreatePayout, suggests one.
func isPayment(p *link.Program, request *link.Effect) bool {
	if isCertainPayment(p, request) {
		return true
	}
	if request.Kind == catalog.RPC || hasKeyParameter(request) {
		return false // the procedure's name or the catalogue tells what the call does, so the sender's name adds nothing
	}
	sender := senderName(request)
	if !movesMoney(sender) {
		return false
	}
	// A name such as Transfer or Capture need not be about money, so it needs a second sign.
	isUnambiguous := hasAny(nameWords(sender), "payment", "payout", "refund", "charge")
	return isUnambiguous || repeatIsHarmful(request)
}

// isCertainPayment reports whether a request surely moves money. One of these signs is enough:
//   - The names of an RPC's service and procedure are about money.
//   - The catalogue marks the call as a payment.
//   - The path ends in a word such as refunds.
//   - The path has such a word in any segment, and the function's name suggests a payment too.
func isCertainPayment(p *link.Program, request *link.Effect) bool {
	if request.Kind == catalog.RPC {
		words := nameWords(p.Role(request, catalog.Path).Text + " " + request.Sink)
		isAboutMoney := hasAny(words, "charge", "refund", "payout", "pay", "payment", "payments", "debit", "money", "funds", "bank", "billing", "wallet", "ledger")
		return isAboutMoney && movesMoney(procedure(p, request))
	}
	if request.Described().Notes[note.Payment] != "" {
		return true
	}
	return slices.ContainsFunc(urlPaths(request), func(path string) bool {
		segments := []string{lastSegment(path)}
		if movesMoney(senderName(request)) {
			segments = strings.Split(path, "/")
		}
		return hasAny(segments, "charge", "charges", "refund", "refunds", "payout", "payouts", "pay", "payment", "payments", "payment_intents")
	})
}

// senderName returns the name of the function that makes a request, without its receiver.
func senderName(request *link.Effect) string { return unqualified(request.Site.In.Name) }
