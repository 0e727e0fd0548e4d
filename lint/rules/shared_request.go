package rules

// This file tells where an outgoing request goes, and whether a repeat of it does harm.

import (
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/link"
)

// changesState reports whether an HTTP request is a POST or a PATCH, to a path that does not suggest a read.
func changesState(p *link.Program, request *link.Effect) bool {
	method := p.Role(request, catalog.Method)
	return method.Kind == effects.Const && isPostOrPatch(method.Text) && !isReadingPath(p.Role(request, catalog.Path))
}

// sdkCallChangesState is changesState for a call of an SDK, whose method may be known to the catalogue only.
// If the method is not known at all, the path alone decides.
func sdkCallChangesState(p *link.Program, call *link.Effect) bool {
	if p.Role(call, catalog.Method).Kind == effects.Const {
		return changesState(p, call)
	}
	method := call.Described().Notes[note.Method]
	if method != "" && !isPostOrPatch(method) {
		return false
	}
	return !isReadingPath(p.Role(call, catalog.Path))
}

func isPostOrPatch(method string) bool {
	return method == http.MethodPost || method == http.MethodPatch
}

// isReadingPath reports whether a path is a constant that suggests a read or a sign-in, such as /search.
func isReadingPath(path effects.Value) bool {
	return path.Kind == effects.Const && catalog.IsSafePath(path.Text)
}

// sendOf returns the effect of f that sends a request after it is built, such as client.Do(req).
// If f has no such effect, sendOf returns the request itself.
func sendOf(f *link.Func, request *link.Effect) *link.Effect {
	for e := range effectsAt(f.Sites[request.Site.Index:]) {
		if e.Kind == catalog.Send {
			return e
		}
	}
	return request
}

// procedure returns the name of a remote procedure, without its service.
func procedure(p *link.Program, rpc *link.Effect) string {
	path := p.Role(rpc, catalog.Path).Text
	isStub := rpc.At().Shape // recognised by its signature; a stub is named after its procedure
	if path == "" && isStub {
		path = rpc.Func
	}
	return unqualified(lastSegment(path))
}

// repeatIsHarmful reports whether a request is known to do harm when it is repeated. An RPC or a catalogued
// SDK call does, unless the catalogue marks it as minor. Plain HTTP does if its path ends in a word such as orders.
func repeatIsHarmful(request *link.Effect) bool {
	notes := request.Described().Notes
	if request.Kind == catalog.RPC || hasKeyParameter(request) || notes[note.NoKey] != "" {
		return notes[note.Minor] == ""
	}
	return slices.ContainsFunc(urlPaths(request), func(path string) bool { return namesBusinessRecord(lastSegment(path)) })
}

// needsNoKey reports whether a request goes to a chat, SMS or mail service, or is idempotent.
// For plain HTTP, the names in its URL and the names of the sending functions decide.
func needsNoKey(p *link.Program, request *link.Effect) bool {
	notes := request.Described().Notes
	isNotifier := notes["kind"] != "" // the catalogue gives a kind to a chat, SMS or mail call
	if isNotifier || notes[note.Idempotent] != "" {
		return true
	}
	if request.Kind == catalog.RPC || hasKeyParameter(request) || isCertainPayment(p, request) {
		return false // more is known about these calls than a name such as mailer could tell
	}
	names := []string{request.At().In.Display(), request.Site.In.Display()}
	for _, part := range urlParts(request) {
		name := part.Text
		if part.Kind != effects.Const {
			name = lastSegment(name) // a field or a variable, without its import path
		}
		names = append(names, name)
	}
	return slices.ContainsFunc(names, namesNotifier)
}

// namesNotifier reports whether a name or a URL suggests a chat, SMS or mail service.
func namesNotifier(name string) bool {
	words := nameWords(name)
	isVendor := hasAny(words, "discord", "discordapp", "slack", "twilio", "telegram", "mattermost", "pushover", "ntfy", "vonage", "nexmo",
		"sendgrid", "mailgun", "postmark", "postmarkapp", "mailjet", "mandrillapp", "brevo", "mailer")
	sendsMessage := hasAny(words, "mail", "email", "emails", "sms") && hasAny(words, "send", "sender", "notify", "notifier")
	return isVendor || sendsMessage || containsAny(name, "SendGrid", "webhook.office.com", "chat.googleapis.com")
}

// urlPaths returns the constant paths in the URL of a request, without the paths of webhooks.
// A path such as /webhooks/payments announces a payment, and does not make one.
func urlPaths(request *link.Effect) (paths []string) {
	for _, part := range urlParts(request) {
		path, _, _ := strings.Cut(part.Text, "?")
		path = strings.TrimSuffix(path, "/")
		isPath := part.Kind == effects.Const && strings.Contains(path, "/")
		if isPath && !hasAny(nameWords(path), "webhook", "webhooks", "hooks", "callback", "events") {
			paths = append(paths, path)
		}
	}
	return paths
}

// urlParts returns the constants, fields and package variables that the URL of a request is made of.
func urlParts(request *link.Effect) []effects.Value {
	var callers []*link.Site
	libraryCall := request
	for !isDirectCall(libraryCall) {
		callers = append(callers, libraryCall.Site)
		libraryCall = libraryCall.Next
	}
	url := libraryCall.Described().Roles[catalog.Path]
	innermostCallers := callers[max(len(callers)-maxKeyDepth, 0):]
	return appendURLParts(nil, url, innermostCallers)
}

// appendURLParts appends the constants, fields and package variables in a value. If the value is a parameter,
// it continues with the caller's argument. The callers are the call sites that lead to the value's function, outermost first.
func appendURLParts(parts []effects.Value, v effects.Value, callers []*link.Site) []effects.Value {
	if v.Kind == effects.Const || v.Kind == effects.Field || v.Kind == effects.Global {
		parts = append(parts, v)
	}
	if isOwnParam(v) && len(callers) > 0 {
		caller, outer := callers[len(callers)-1], callers[:len(callers)-1]
		if v.Index < len(caller.Args) {
			parts = appendURLParts(parts, caller.Args[v.Index], outer)
		}
	}
	lastOperand := len(parts) // the index at which the parts of the last operand begin
	for _, operand := range v.Parts {
		lastOperand = len(parts)
		parts = appendURLParts(parts, operand, callers)
	}

	// In base + "/" + action, a constant action is the last segment of the path. It gets a slash, so that urlPaths
	// accepts it as a path. In the text of the whole value, sqltext.Hole stands for an operand such as action.
	endsInConstant := len(parts) == lastOperand+1 && parts[lastOperand].Kind == effects.Const
	endsInSegment := strings.HasSuffix(v.Text, "/"+sqltext.Hole) && !strings.Contains(v.Text, "?")
	if endsInConstant && endsInSegment {
		parts[lastOperand].Text = "/" + parts[lastOperand].Text
	}
	return parts
}
