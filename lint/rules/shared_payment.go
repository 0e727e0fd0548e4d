package rules

// This file recognises the requests that move money.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// isPayment reports whether a request is judged as a payment. For plain HTTP, the name of its function is enough.
func isPayment(p *link.Program, request *link.Effect) bool {
	if isCertainPayment(p, request) {
		return true
	}
	if request.Kind == catalog.RPC || hasKeyParameter(request) {
		return false
	}
	sender := senderName(request)
	if !movesMoney(sender) {
		return false
	}
	return hasAny(nameWords(sender), "payment", "payout", "refund", "charge") || repeatIsHarmful(request)
}

// isCertainPayment reports whether a request moves money: by the catalogue, by the name of its procedure,
// by the last segment of its path, or by any segment together with the name of its function.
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
