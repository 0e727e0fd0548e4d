package rules

// This file holds the heuristics that judge functions, tables and paths by their names.

import (
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/lint/catalog"
)

// unqualified returns a name without its package and receiver: Create for orders.Repo.Create.
func unqualified(name string) string { return name[strings.LastIndexByte(name, '.')+1:] }

// lastSegment returns the part of a path after its last slash.
func lastSegment(path string) string { return path[strings.LastIndexByte(path, '/')+1:] }

// nameWords splits a name or a URL into its words, in lower case: sendHTTPMail has send, http and mail.
func nameWords(name string) []string {
	var spaced strings.Builder
	runes := []rune(name)
	for i, r := range runes {
		if startsWord(runes, i) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// startsWord reports whether a capital letter inside a name begins a word.
func startsWord(name []rune, i int) bool {
	if i == 0 || !unicode.IsUpper(name[i]) {
		return false
	}
	followsLower := unicode.IsLower(name[i-1])
	precedesLower := i+1 < len(name) && unicode.IsLower(name[i+1])
	return followsLower || precedesLower
}

// hasAny reports whether one of some words is wanted.
func hasAny(words []string, wanted ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(wanted, word) })
}

// isOneOf reports whether a word is wanted.
func isOneOf(word string, wanted ...string) bool { return slices.Contains(wanted, word) }

// containsAny reports whether a text contains one of some parts.
func containsAny(text string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(text, part) })
}

// readsByName reports whether a function's name suggests that it only reads or signs in, as SearchOrders does.
// The catalogue judges paths, so the name is converted to one: search-orders.
func readsByName(function string) bool {
	var path strings.Builder
	followsLower := false
	for _, r := range unqualified(function) {
		if followsLower && unicode.IsUpper(r) {
			path.WriteByte('-')
		}
		path.WriteRune(unicode.ToLower(r))
		followsLower = unicode.IsLower(r)
	}
	return catalog.IsSafePath(path.String())
}

// isInbox reports whether a table's name suggests that it records handled messages or keys.
func isInbox(table string) bool {
	return containsAny(strings.ToLower(table), "inbox", "processed", "dedup", "consumed", "handled", "idempot")
}

// namesBusinessRecord reports whether a path or a table names a record such as an order or a payment. A second
// order with the same content is valid, so no unique constraint stops a repeat, as one does for a user or a group.
func namesBusinessRecord(name string) bool {
	return slices.ContainsFunc(nameWords(name), func(word string) bool {
		return isOneOf(strings.TrimSuffix(word, "s"), "order", "purchase", "checkout", "booking", "reservation", "shipment",
			"invoice", "pay", "payment", "charge", "refund", "payout", "transfer", "withdraw", "withdrawal", "deposit", "topup", "transaction", "donation")
	})
}

// movesMoney reports whether the name of a function or a remote procedure is a verb of money
// (ChargeCard), or a verb of action and a noun of money (CreatePayment).
func movesMoney(name string) bool {
	words := withoutTechnicalSuffixes(nameWords(name))
	if len(words) == 0 {
		return false
	}
	verb := words[0]
	noun := strings.TrimSuffix(words[len(words)-1], "s")
	if nounComesFirst := verb == "payment" && len(words) == 2; nounComesFirst { // PaymentCreate
		verb, noun = noun, verb
	}
	if isOneOf(verb, "charge", "refund", "payout", "transfer", "capture", "withdraw", "deposit", "pay", "debit", "credit") {
		isQuery := isOneOf(noun, "statu", "history", "detail", "info", "score", "limit", "list") // "statu" is status without its s
		return !isQuery
	}
	if strings.EqualFold(name, "CreatePaymentIntent") { // this call can charge, although its last word is no noun of money
		return true
	}
	isMoney := isOneOf(noun, "payment", "charge", "refund", "payout", "transfer", "withdrawal", "deposit", "money", "fund")
	isAction := isOneOf(verb, "create", "make", "process", "initiate", "execute", "submit", "send", "issue", "authorize", "start", "request", "do", "add", "reverse")
	isBareNoun := len(words) == 1 // Payment
	return isMoney && (isBareNoun || isAction)
}

// withoutTechnicalSuffixes drops final words such as async and v2, but never the first word.
func withoutTechnicalSuffixes(words []string) []string {
	for len(words) > 1 {
		last := words[len(words)-1]
		isVersion := strings.Trim(last, "v0123456789") == ""
		if !isVersion && !isOneOf(last, "async", "sync", "request") {
			break
		}
		words = words[:len(words)-1]
	}
	return words
}
