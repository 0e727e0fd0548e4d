package keys

import (
	"cmp"
	"net/http"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file tells requests that only read from requests whose response may be new at each attempt.

// mayCreate reports whether a call sends a request that may create something.
// An HTTP request with an unknown method may, and so may an RPC unless it is named for reading.
func (q *query) mayCreate(call trace.Ref) bool {
	switch {
	case hasEffect(call, catalog.Mutate):
		return true
	case hasEffect(call, catalog.RPC):
		return !namesRead(cmp.Or(call.Site().Roles[catalog.Path].Text, call.Def().Text))
	case hasEffect(call, catalog.Send):
		method := q.httpMethod(call)
		return method != http.MethodGet && method != http.MethodHead
	}
	return false
}

// namesRead reports whether an RPC, such as /shop.Orders/GetOrder, is named for reading.
// ReadyShipment starts with another word, and GetOrCreateOrder has a second verb.
func namesRead(rpc string) bool {
	name := rpc[strings.LastIndexAny(rpc, "/.")+1:]
	verbs := []string{"Get", "List", "Find", "Lookup", "Search", "Describe", "Fetch", "Read", "Query"}
	return slices.ContainsFunc(verbs, func(verb string) bool {
		rest := strings.TrimPrefix(name, verb)
		hasSecondVerb := startsWithWord(rest, "Or") || startsWithWord(rest, "And")
		return startsWithWord(name, verb) && !hasSecondVerb
	})
}

// startsWithWord reports whether the first word of a name in camel case is the given word.
func startsWithWord(name, word string) bool {
	rest, hasPrefix := strings.CutPrefix(name, word)
	next, _ := utf8.DecodeRuneInString(rest)
	return hasPrefix && !unicode.IsLower(next)
}

// httpMethod returns the method of the request that a call sends, or "". Unless the catalogue names the method,
// it is that of the last request that was built before the call, in its function or in a caller.
func (q *query) httpMethod(send trace.Ref) string {
	if method := send.Site().Notes[note.Method]; method != "" {
		return method
	}
	for call := range send.Stack() {
		if call.Site() == nil {
			break
		}
		if method := q.lastBuiltMethod(call.Site()); method != "" {
			return method
		}
	}
	return ""
}

// lastBuiltMethod returns the constant method of the last request that a function builds up to a site, or "".
func (q *query) lastBuiltMethod(upTo *link.Site) string {
	for _, s := range slices.Backward(upTo.In.Sites[:upTo.Index+1]) {
		for _, e := range slices.Backward(s.Effects) {
			if e.Kind != catalog.Request {
				continue
			}
			if method := q.program.Role(e, catalog.Method); method.Kind == effects.Const {
				return method.Text
			}
			return ""
		}
	}
	return ""
}
