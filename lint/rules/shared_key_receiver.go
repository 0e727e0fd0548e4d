package rules

import (
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// isPayment reports whether a request is judged as a payment. The name of its function is enough for that.
func isPayment(p *link.Program, e *link.Effect) bool {
	return isCertainPayment(p, e) || e.Kind != catalog.RPC && !takesKey(e) && movesMoney(sender(e)) &&
		(hasAny(nameWords(sender(e)), "payment", "payout", "refund", "charge") || repeatCosts(e))
}

// sender returns the name of the function that makes a request, without its receiver.
func sender(e *link.Effect) string {
	name := e.Site.In.Name
	return name[strings.LastIndexByte(name, '.')+1:]
}

// isCertainPayment reports whether a request moves money: by the catalogue, by the name of its procedure,
// by the last segment of its path, or by its path together with the name of its function.
func isCertainPayment(p *link.Program, e *link.Effect) bool {
	if e.Kind == catalog.RPC {
		all := nameWords(p.Role(e, catalog.Path).Text + " " + e.Sink)
		return movesMoney(procedure(p, e)) && hasAny(all, "charge", "refund", "payout", "pay", "payment", "payments", "debit", "money", "funds", "bank", "billing", "wallet", "ledger")
	}
	return e.Described().Notes[note.Payment] != "" || slices.ContainsFunc(paths(e), func(path string) bool {
		segments := strings.Split(path, "/")
		if !movesMoney(sender(e)) {
			segments = segments[len(segments)-1:]
		}
		return hasAny(segments, "charge", "charges", "refund", "refunds", "payout", "payouts", "pay", "payment", "payments", "payment_intents")
	})
}

// paths returns the constant paths in the URL of a request, without those that take notifications.
func paths(e *link.Effect) (out []string) {
	for _, v := range addresses(e) {
		path, _, _ := strings.Cut(v.Text, "?")
		path = strings.TrimSuffix(path, "/")
		if v.Kind == effects.Const && strings.Contains(path, "/") && !hasAny(nameWords(path), "webhook", "webhooks", "hooks", "callback", "events") {
			out = append(out, path)
		}
	}
	return out
}

// repeatCosts reports whether a request is known to do harm when it is repeated.
func repeatCosts(e *link.Effect) bool {
	if e.Kind == catalog.RPC || takesKey(e) || e.Described().Notes[note.NoKey] != "" {
		return e.Described().Notes[note.Minor] == ""
	}
	return slices.ContainsFunc(paths(e), func(path string) bool { return namesTransaction(path[strings.LastIndexByte(path, '/')+1:]) })
}

// namesTransaction reports whether a path or a table names a business transaction. A second one with the
// same content is valid, so no unique constraint stops a repeat, as one does for a user or a group.
func namesTransaction(name string) bool {
	return slices.ContainsFunc(nameWords(name), func(word string) bool {
		return hasAny([]string{strings.TrimSuffix(word, "s")}, "order", "purchase", "checkout", "booking", "reservation", "shipment",
			"invoice", "pay", "payment", "charge", "refund", "payout", "transfer", "withdraw", "withdrawal", "deposit", "topup", "transaction", "donation")
	})
}

// procedure returns the name of a remote procedure. The stub of a library has
// the name of its procedure.
func procedure(p *link.Program, e *link.Effect) string {
	path := p.Role(e, catalog.Path).Text
	if path == "" && e.At().Shape {
		path = e.Func
	}
	return path[strings.LastIndexAny(path, "/.")+1:]
}

// movesMoney reports whether the name of a remote procedure is a verb of money
// (ChargeCard), or a verb of action and a noun of money (CreatePayment).
func movesMoney(name string) bool {
	words := nameWords(name)
	for len(words) > 1 && (hasAny(words[len(words)-1:], "async", "sync", "request") || strings.Trim(words[len(words)-1], "v0123456789") == "") {
		words = words[:len(words)-1]
	}
	if len(words) == 0 {
		return false
	}
	first, last := words[:1], []string{strings.TrimSuffix(words[len(words)-1], "s")}
	if first[0] == "payment" && len(words) == 2 { // PaymentCreate
		first, last = last, first
	}
	if hasAny(first, "charge", "refund", "payout", "transfer", "capture", "withdraw", "deposit", "pay", "debit", "credit") {
		return !hasAny(last, "statu", "history", "detail", "info", "score", "limit", "list")
	}
	return hasAny(last, "payment", "charge", "refund", "payout", "transfer", "withdrawal", "deposit", "money", "fund") &&
		(len(words) == 1 || hasAny(first, "create", "make", "process", "initiate", "execute", "submit", "send", "issue", "authorize", "start", "request", "do", "add", "reverse")) ||
		strings.EqualFold(name, "CreatePaymentIntent")
}

// unresolvedPayment returns the name of the interface method or function variable that a site
// calls, if the name says that it moves money and nothing is known to implement it.
func unresolvedPayment(s *link.Site) string {
	var full string
	switch method, _, _ := strings.Cut(s.Method, "("); {
	case len(s.Targets)+len(s.Site.Effects) > 0 || len(s.Args) == 0:
		return ""
	case s.Iface != nil && strings.HasSuffix(s.Method, "error)"):
		full = s.Iface.Name + "." + method
	case s.Called.Kind == effects.Field || s.Called.Kind == effects.Global:
		full = s.Called.Text
	default:
		return ""
	}
	parts := strings.Split(full[strings.LastIndexByte(full, '/')+1:], ".")
	parts = parts[max(len(parts)-2, 0):]
	holder, name := nameWords(parts[0]), parts[len(parts)-1]
	words := nameWords(name)
	ofMoney := func(words []string) bool {
		return hasAny(words, "charge", "refund", "payout", "pay", "payment", "payments", "debit", "withdraw", "money", "funds", "bank", "billing", "wallet")
	}
	switch {
	case hasAny(holder, "repo", "repository", "store", "storage", "dao", "querier", "queries", "db", "database", "metrics"):
		return ""
	case movesMoney(name) && (len(words) == 1 || ofMoney(words) || ofMoney(holder) || !hasAny(words[:1], "capture", "transfer", "credit")), // not CaptureException
		len(words) == 1 && ofMoney(holder) && hasAny(holder, "gateway", "provider", "processor", "client", "api") && movesMoney(name+"Payment"):
		return strings.Join(parts, ".")
	}
	return ""
}

// foreignPayment returns the short name of a function of an SDK outside the catalogue, if its full name says that it moves money.
func foreignPayment(full string) string {
	if !note.IsAboutMoney(full) {
		return ""
	}
	name := strings.NewReplacer("(", "", ")", "", "*", "").Replace(full[strings.LastIndexByte(full, '/')+1:])
	dot := strings.LastIndexByte(name, '.')
	action, _, _ := strings.Cut(strings.TrimSuffix(name[dot+1:], "Context"), "With")
	holders, words := nameWords(name[:dot]), nameWords(action)
	movesNothing := hasAny(slices.Concat(holders, words), "get", "list", "find", "query", "search", "fetch", "retrieve", "parse", "verify",
		"validate", "marshal", "unmarshal", "update", "cancel", "delete", "status", "notification", "webhook")
	isConstructor := strings.HasPrefix(action, "New") && len(words) > 1
	actsOn := func(noun string) bool { // Refunds.Create, refund.New
		return len(words) == 1 && movesMoney(strings.NewReplacer("New", "Create", "transaction", "payment").Replace(action+" "+noun))
	}
	pays := movesMoney(action) || hasAny(words, "pay", "charge", "refund", "payout") || slices.ContainsFunc(holders, actsOn)
	if !pays || movesNothing || isConstructor {
		return ""
	}
	return name
}

// takesNoKey reports whether a request goes to a chat, SMS or mail service, or
// changes nothing more when it is repeated. For plain HTTP, the URL decides, or
// the names of what holds the URL and of the function that sends to it.
func takesNoKey(p *link.Program, e *link.Effect) bool {
	if notes := e.Described().Notes; notes["kind"] != "" || notes[note.Idempotent] != "" {
		return true
	}
	if e.Kind == catalog.RPC || takesKey(e) || isCertainPayment(p, e) {
		return false
	}
	names := []string{e.At().In.Display(), e.Site.In.Display()}
	for _, v := range addresses(e) {
		if v.Kind != effects.Const {
			v.Text = v.Text[strings.LastIndexByte(v.Text, '/')+1:]
		}
		names = append(names, v.Text)
	}
	return slices.ContainsFunc(names, func(name string) bool {
		words := nameWords(name)
		return hasAny(words, "discord", "discordapp", "slack", "twilio", "telegram", "mattermost", "pushover", "ntfy", "vonage", "nexmo",
			"sendgrid", "mailgun", "postmark", "postmarkapp", "mailjet", "mandrillapp", "brevo", "mailer") ||
			hasAny(words, "mail", "email", "emails", "sms") && hasAny(words, "send", "sender", "notify", "notifier") ||
			strings.Contains(name, "SendGrid") || strings.Contains(name, "webhook.office.com") || strings.Contains(name, "chat.googleapis.com")
	})
}

// addresses returns the constants, fields and variables that the URL of a request
// is made of, in each function on the way to it.
func addresses(e *link.Effect) []effects.Value {
	var out []effects.Value
	var add func(v effects.Value, callers []*link.Site)
	add = func(v effects.Value, callers []*link.Site) {
		switch last := len(callers) - 1; {
		case v.Kind == effects.Const || v.Kind == effects.Field || v.Kind == effects.Global:
			out = append(out, v)
		case v.Kind == effects.Param && v.Of == "" && last >= 0 && v.Index < len(callers[last].Args):
			add(callers[last].Args[v.Index], callers[:last])
		}
		first := len(out)
		for _, part := range v.Parts {
			first = len(out)
			add(part, callers)
		}
		if len(out) == first+1 && out[first].Kind == effects.Const && strings.HasSuffix(v.Text, "/"+sqltext.Hole) && !strings.Contains(v.Text, "?") {
			out[first].Text = "/" + out[first].Text // the last segment of a path
		}
	}
	var callers []*link.Site
	for ; e.Next != nil; e = e.Next {
		callers = append(callers, e.Site)
	}
	add(e.Described().Roles[catalog.Path], callers[max(len(callers)-maxKeyDepth, 0):])
	return out
}

// nameWords splits a name or a URL into its words, in lower case.
func nameWords(name string) []string {
	var b strings.Builder
	runes := []rune(name)
	for i, r := range runes {
		if i > 0 && unicode.IsUpper(r) && (unicode.IsLower(runes[i-1]) || i+1 < len(runes) && unicode.IsLower(runes[i+1])) {
			b.WriteByte(' ')
		}
		b.WriteRune(unicode.ToLower(r))
	}
	return strings.FieldsFunc(b.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

func hasAny(words []string, wanted ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return slices.Contains(wanted, word) })
}
