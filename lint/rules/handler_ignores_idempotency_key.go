package rules

import (
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/link"
)

// HandlerIgnoresIdempotencyKey is an endpoint that cannot tell a repetition.
var HandlerIgnoresIdempotencyKey = evctl.Rule{
	ID:       "lint/handler-ignores-idempotency-key",
	Severity: evctl.Warning,
	Doc: `An endpoint creates something on every POST, and neither its handler nor its middleware reads an idempotency key.

Clients, proxies and queues resend a request when they get no response. Without a key, the endpoint cannot recognize the
retry and creates a duplicate.

Read ` + "`Idempotency-Key`" + ` from the request, insert it into a table in the transaction that creates the resource, and answer
a retry with the stored response. A middleware that does this for a group of routes is enough.
For Go and PostgreSQL, the middleware of
[pavedroad/idempotency](https://github.com/evctl/evctl/blob/main/docs/library/idempotency.md) does this.

The finding is a warning if the route, the handler or the table names an order, a booking, a payment or the like. Otherwise
it is a note, which ` + "`-v`" + ` lists: a unique name often stops a second user or group. Set the rule's severity in
` + "`evctl.yaml`" + ` to get a warning for every endpoint. A handler that first locks a row, reads its state and changes that
state has low confidence: the new state probably refuses the retry. So has a handler that inserts into a table of
processed messages.

A handler under that middleware's Handle or Wrap reads its key. In a program that uses the middleware, a POST or PATCH route that
is not wrapped is a warning for any write, and for any use of the middleware's transaction.`,
}

func checkHandlerIgnoresIdempotencyKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	if keyMiddleware(p) {
		return
	}
	type unkeyed struct {
		finding    evctl.Finding
		confidence link.Confidence
	}
	var found []*unkeyed
	library, byHandler := paved.New(p), map[*link.Func]*unkeyed{}
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if !s.Site.Has(catalog.Route) {
				continue
			}
			r, used := facts.RouteOf(p, s), library.Used(s)
			if !mutates(r, http.MethodPost) && (!used || !mutates(r, http.MethodPatch)) || library.Wraps(s) {
				continue
			}
			name := strings.TrimSpace(strings.ToUpper(r.Methods[0]) + " " + r.Path.Text)
			for _, h := range r.Handlers {
				e, format := createsUnkeyed(p, h), "%s handles %s and creates a record on every request (%s), but reads no idempotency key"
				if e == nil && used {
					e, format = changesUnwrapped(p, library, h), "%s handles %s and changes state (%s), but the idempotency middleware does not wrap it"
				}
				if e == nil {
					continue
				}
				severity := evctl.Info
				if used || namesTransaction(r.Path.Text[strings.LastIndexByte(strings.TrimSuffix(r.Path.Text, "/"), '/')+1:]+" "+e.Table+" "+h.Name) {
					severity = evctl.Warning
				}
				if first := byHandler[h]; first != nil {
					first.finding.Severity = max(first.finding.Severity, severity)
					first.finding.Routes = append(first.finding.Routes, r.Patterns()...)
					continue
				}
				finding := h.About(HandlerIgnoresIdempotencyKey.At(e.Site.Pos, format, h.Name, name, e.Sink), e)
				finding.Severity, finding.Path, finding.Routes = severity, e.Sink, r.Patterns()
				finding.Related = append(finding.Related, evctl.Related{Position: s.Pos, Message: "the route"})
				finding.Remedy = "read Idempotency-Key and insert it in the transaction that creates the record; see evctl's pavedroad/idempotency (docs/library/idempotency.md)"
				if used {
					finding.Remedy = "pass the handler through the middleware's Handle"
				}
				sure := e.Confidence
				if !used && (followsTransition(e) || isInbox(e.Table)) {
					sure = link.Low
				}
				byHandler[h] = &unkeyed{finding, sure}
				found = append(found, byHandler[h])
			}
		}
	}
	for _, u := range found {
		report(u.finding, u.confidence)
	}
}

// changesUnwrapped returns what a handler outside pavedroad's middleware changes, unless
// the handler takes care of keys by itself.
func changesUnwrapped(p *link.Program, library *paved.Index, h *link.Func) *link.Effect {
	needsWrap := library.Reaches(h, note.RoleTx) != nil
	if !needsWrap && (keys.Handles(p, h) || p.CarriesKey(h)) {
		return nil
	}
	for _, s := range h.Sites {
		if e := keys.Lasting(s); e != nil && (needsWrap || !e.Ignore) {
			return e
		}
	}
	return nil
}

// mutates reports whether a route's first method is the given one, and its path does not say that
// it reads or signs in.
func mutates(r facts.Route, method string) bool {
	return len(r.Methods) > 0 && strings.EqualFold(r.Methods[0], method) && (r.Path.Kind != effects.Const || !catalog.IsSafePath(r.Path.Text))
}

// keyMiddleware reports whether some middleware of the program reads a key.
func keyMiddleware(p *link.Program) bool {
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if s.Site.Has(catalog.Middleware) && slices.ContainsFunc(p.Registered(s), func(m *link.Func) bool { return keys.Handles(p, m) }) {
				return true
			}
		}
	}
	return false
}

// createsUnkeyed returns what a handler adds, or hands to a broker, on each
// request, if nothing in it looks at a key.
func createsUnkeyed(p *link.Program, h *link.Func) *link.Effect {
	if keys.Handles(p, h) || p.CarriesKey(h) {
		return nil
	}
	for _, s := range h.Sites {
		if i := slices.IndexFunc(s.Effects, func(e *link.Effect) bool {
			return adds(e) && !e.Ignore && (e.Kind != catalog.Mutate || !takesNoKey(p, e)) || e.Kind == catalog.Publish
		}); i >= 0 {
			return s.Effects[i]
		}
	}
	return nil
}
