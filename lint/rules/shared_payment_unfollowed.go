package rules

// This file finds the calls that may move money, and that the analysis could not follow.

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// unfollowedPayments returns an undecided answer for each possible payment that lint cannot follow. There are two kinds:
//
//	gateway.Charge(order) // the name suggests a payment, but the callee is unknown
//	jobs <- refund.New    // a payment function becomes a value, and its calls are unknown
func unfollowedPayments(p *link.Program) (answers []link.Answer) {
	var values []*link.Site     // where a library's payment function is used as a value
	called := map[string]bool{} // the Func.Key of each library function that some site calls
	for _, f := range slices.Concat(p.Funcs, p.Dependencies) {
		for _, s := range f.Sites {
			for _, t := range s.Targets {
				if t.Library {
					called[t.Key] = true
				}
			}
			if f.Generated {
				continue
			}
			if s.Notes[note.PaymentValue] != "" {
				values = append(values, s)
			}
			answers = append(answers, unfollowedCalls(p, s)...)
		}
	}
	for _, s := range values {
		function := s.Notes[note.PaymentValue]
		// The calls of the value were followed if some site calls the function, and the call graph lacks no caller.
		isFollowed := called[function] && !p.Escapes(function)
		if !isFollowed {
			answers = append(answers, undecidedPayment(s, "a payment function is used as a value whose calls were not followed", callDirectly))
		}
	}
	return answers
}

const callDirectly = "call the function directly"

// unfollowedCalls returns the undecided answers about one call site.
func unfollowedCalls(p *link.Program, s *link.Site) (answers []link.Answer) {
	if name := unresolvedPayment(s); name != "" {
		answers = append(answers, undecidedPayment(s, name+" is named like a payment, and no implementation of it was found",
			"lint the module that implements it together with this one, or review its key and file an exception"))
	} else if name := uncataloguedPayment(p.ForeignCallee(s)); name != "" && !leadsTo(s, catalog.Mutate) {
		answers = append(answers, undecidedPayment(s, name+" is named like a payment, and its SDK is not in the catalogue, so its idempotency key was not checked",
			"declare the call in lint.sinks, or review its key and file an exception"))
	}
	if paysForCallers(p, s) && p.Escapes(s.In.Key) {
		answers = append(answers, undecidedPayment(s, s.In.Name+" is given the parameters of a payment, and is used as a value whose calls were not followed", callDirectly))
	}
	return answers
}

func undecidedPayment(s *link.Site, reason, remedy string) link.Answer {
	return link.Answer{Question: link.PaymentQuestion, Position: s.Pos, Subject: s.In.Subject(), Reason: reason, Remedy: remedy}
}

// paysForCallers reports whether a call site pays with parameters that its function gets from its callers.
// The key is then judged at those callers.
func paysForCallers(p *link.Program, s *link.Site) bool {
	if s.In.Library || len(s.In.Callers) == 0 {
		return false
	}
	return slices.ContainsFunc(s.Effects, func(e *link.Effect) bool {
		needsKey := e.Kind == catalog.Mutate && hasKeyParameter(e) && e.Described().Notes[note.Idempotent] == ""
		return needsKey && isPayment(p, e) && isGivenParams(p, e)
	})
}

// unresolvedPayment returns the name of the interface method or function variable that a site calls,
// if nothing implements it and its name suggests a payment. Otherwise it returns "".
func unresolvedPayment(s *link.Site) string {
	callee := unresolvedCallee(s)
	if callee == "" {
		return ""
	}
	parts := strings.Split(lastSegment(callee), ".")
	parts = parts[max(len(parts)-2, 0):] // of billing.Gateway.Charge, only Gateway and Charge remain
	owner, method := parts[0], parts[len(parts)-1]
	if !methodMovesMoney(owner, method) {
		return ""
	}
	return strings.Join(parts, ".")
}

// unresolvedCallee returns the full name of the interface method or function variable that a site
// calls with arguments, if nothing is known about the callee. Otherwise it returns "".
func unresolvedCallee(s *link.Site) string {
	isCatalogued := len(s.Site.Effects) > 0 // s.Site is the site before linking
	isResolved := len(s.Targets) > 0 || isCatalogued
	switch {
	case isResolved || len(s.Args) == 0:
		return ""
	case s.Iface != nil && strings.HasSuffix(s.Method, "error)"): // an interface method whose signature ends in an error
		method, _, _ := strings.Cut(s.Method, "(")
		return s.Iface.Name + "." + method
	case s.Called.Kind == effects.Field || s.Called.Kind == effects.Global:
		return s.Called.Text // the full name of the field or package variable that holds the function
	}
	return ""
}

// methodMovesMoney reports whether the names of a type and of its method or field suggest a payment.
func methodMovesMoney(owner, method string) bool {
	ownerWords, words := nameWords(owner), nameWords(method)
	onlyRecords := hasAny(ownerWords, "repo", "repository", "store", "storage", "dao", "querier", "queries", "db", "database", "metrics")
	if onlyRecords { // PaymentRepo.CreatePayment stores a row, and moves no money
		return false
	}
	if movesMoney(method) {
		isAmbiguous := len(words) > 1 && isOneOf(words[0], "capture", "transfer", "credit") // CaptureException
		if !isAmbiguous || mentionsMoney(words) || mentionsMoney(ownerWords) {
			return true
		}
	}
	isGateway := mentionsMoney(ownerWords) && hasAny(ownerWords, "gateway", "provider", "processor", "client", "api")
	isBareVerb := len(words) == 1
	return isGateway && isBareVerb && movesMoney(method+"Payment") // PaymentGateway.Create
}

func mentionsMoney(words []string) bool {
	return hasAny(words, "charge", "refund", "payout", "pay", "payment", "payments", "debit", "withdraw", "money", "funds", "bank", "billing", "wallet")
}

// uncataloguedPayment returns the short name of a function of an SDK outside the catalogue,
// if its full name suggests a payment. Otherwise it returns "".
func uncataloguedPayment(function string) string {
	if !note.IsAboutMoney(function) {
		return ""
	}
	name := strings.NewReplacer("(", "", ")", "", "*", "").Replace(lastSegment(function)) // sdk.Refunds.CreateWithContext
	dot := strings.LastIndexByte(name, '.')
	action, _, _ := strings.Cut(strings.TrimSuffix(name[dot+1:], "Context"), "With") // Create
	ownerWords, words := nameWords(name[:dot]), nameWords(action)

	movesNothing := hasAny(slices.Concat(ownerWords, words), "get", "list", "find", "query", "search", "fetch", "retrieve", "parse", "verify",
		"validate", "marshal", "unmarshal", "update", "cancel", "delete", "status", "notification", "webhook")
	isConstructor := strings.HasPrefix(action, "New") && len(words) > 1
	if movesNothing || isConstructor {
		return ""
	}
	if movesMoney(action) || hasAny(words, "pay", "charge", "refund", "payout") {
		return name
	}
	// If the action is a bare verb, its owner supplies the noun: refund.New is judged as "Create refund".
	// In an SDK that is about money, a transaction is a payment.
	actsOnMoney := func(noun string) bool {
		phrase := strings.NewReplacer("New", "Create", "transaction", "payment").Replace(action + " " + noun)
		return movesMoney(phrase)
	}
	isBareVerb := len(words) == 1
	if isBareVerb && slices.ContainsFunc(ownerWords, actsOnMoney) {
		return name
	}
	return ""
}
