package rules

import (
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/facts"
	"github.com/evctl/evctl/lint/internal/keys"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/paved"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// HandlerIgnoresIdempotencyKey reports an endpoint that cannot recognise a repeated request.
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

A middleware covers the routes of its own router or group, and the handler or router that it wraps. A route without a
method is checked if its handler tests the method itself, as with ` + "`r.Method == http.MethodPost`" + `.

The finding is a warning if the route, the handler or the table names an order, a booking, a payment or the like. Otherwise
it is a note, which ` + "`-v`" + ` lists: a unique name often stops a second user or group. Set the rule's severity in
` + "`evctl.yaml`" + ` to get a warning for every endpoint. A handler that first locks a row, reads its state and changes that
state has low confidence: the new state probably refuses the retry. So has a handler that inserts into a table of
processed messages.

A handler under pavedroad's Handle or Wrap reads its key. In a program that uses the middleware, a POST or PATCH route that
is not wrapped is a warning for any write, and for any use of the middleware's transaction.`,
}

func checkHandlerIgnoresIdempotencyKey(p *link.Program, report func(evctl.Finding, link.Confidence)) {
	c := &routeCheck{Program: p, pavedRoad: paved.New(p), byHandler: map[*link.Func]*unkeyedHandler{}}
	allExtended := false // release 0.6 reported no route of a program with a key middleware
	for _, f := range p.Funcs {
		for _, s := range f.Sites {
			if isCataloguedAs(s, catalog.Route) {
				c.checkRoute(s)
			} else if isCataloguedAs(s, catalog.Middleware) {
				allExtended = allExtended || slices.ContainsFunc(p.Registered(s), c.usesKeys)
			}
		}
	}
	firstExtended := len(c.found)
	for _, f := range p.Funcs { // last, so that a handler's finding is about its POST route if it has one
		facts.PostRoutes(p, f, c.checkIndirectRoute)
	}
	for i, handler := range c.found {
		if allExtended || i >= firstExtended {
			handler.finding = codefacts.Extended(handler.finding)
		}
		report(handler.finding, handler.confidence)
	}
}

// A routeCheck collects one finding for each handler, with all routes that lead to the handler.
type routeCheck struct {
	*link.Program
	pavedRoad *paved.Index                   // the uses of pavedroad, the library that provides the idempotency middleware
	found     []*unkeyedHandler              // in the order of discovery
	byHandler map[*link.Func]*unkeyedHandler // the same findings, by handler
}

// An unkeyedHandler is the finding about a handler that reads no idempotency key. Further routes may be added to it.
type unkeyedHandler struct {
	finding    evctl.Finding
	confidence link.Confidence
}

// A registration is a route, with the call site that adds it to a router.
type registration struct {
	facts.Route
	site          *link.Site
	usesPavedRoad bool // the route's service uses pavedroad's idempotency middleware
}

// checkRoute judges the handlers of a POST route, and with pavedroad also those of a PATCH route.
// Any service needs a key for a handler that creates something. A service that uses pavedroad's
// middleware is held to more: each change of state needs the middleware.
func (c *routeCheck) checkRoute(s *link.Site) {
	r := registration{Route: facts.RouteOf(c.Program, s), site: s, usesPavedRoad: c.pavedRoad.Used(s)}
	isCheckedPatch := r.usesPavedRoad && isChangingRoute(r.Route, http.MethodPatch)
	needsKey := isChangingRoute(r.Route, http.MethodPost) || isCheckedPatch
	if !needsKey || c.pavedRoad.Wraps(s) {
		return
	}
	for _, handler := range r.Handlers {
		if e := c.unkeyedCreation(handler, func(*link.Effect) bool { return true }); e != nil {
			c.add(r, e, createsWithoutKey)
			continue
		}
		if !r.usesPavedRoad {
			continue
		}
		if e := c.unwrappedChange(handler); e != nil {
			c.add(r, e, "%s handles %s and changes state (%s), but the idempotency middleware does not wrap it")
		}
	}
}

const createsWithoutKey = "%s handles %s and creates a record on every request (%s), but reads no idempotency key"

// checkIndirectRoute judges what wrapped handlers, and the handlers of a route with several methods, do for POST.
func (c *routeCheck) checkIndirectRoute(s *link.Site, r facts.Route, isMixed bool) {
	if isReadingPath(r.Path) || c.pavedRoad.Wraps(s) {
		return
	}
	runsForPost := func(e *link.Effect) bool { return !isMixed || c.followsTestForPost(e) }
	for _, handler := range r.Handlers {
		if e := c.unkeyedCreation(handler, runsForPost); e != nil && c.byHandler[handler] == nil {
			c.add(registration{Route: r, site: s, usesPavedRoad: c.pavedRoad.Used(s)}, e, createsWithoutKey)
		}
	}
}

// followsTestForPost reports whether a call on an effect's path runs under a condition such as r.Method == "POST".
func (c *routeCheck) followsTestForPost(e *link.Effect) bool {
	for _, hop := range trace.Of(c.Program).Hops(e) {
		for at := hop.Call; hop.Found && at.Def().Guard != 0; {
			if at = at.To(at.Def().Guard); slices.Contains(at.Def().Values(), http.MethodPost) {
				return true
			}
		}
	}
	for e != nil && !slices.ContainsFunc(e.Site.In.Sites[:e.Site.Index], requiresPost) {
		e = e.Next
	}
	return e != nil
}

// requiresPost recognises a test of the method in a helper, such as allow(w, r, http.MethodPost).
func requiresPost(s *link.Site) bool {
	isPost := func(v effects.Value) bool { return v.Text == http.MethodPost }
	isRequest := func(p effects.Parameter) bool { return strings.HasSuffix(p.Type, "net/http.Request") }
	return len(s.Targets) > 0 && slices.ContainsFunc(s.Args, isPost) && slices.ContainsFunc(s.Targets[0].Params, isRequest)
}

// add records a finding about a handler's effect, or adds the route to the handler's earlier finding.
// The format takes the names of the handler, the route and the effect. A route behind a key middleware is left out.
func (c *routeCheck) add(r registration, e *link.Effect, format string) {
	if r.IsCovered(c.Program, r.site) {
		return
	}
	handler := e.Site.In
	if known := c.byHandler[handler]; known != nil {
		known.finding.Severity = max(known.finding.Severity, r.severity(e))
		known.finding.Routes = append(known.finding.Routes, r.Patterns()...)
		return
	}
	route := strings.TrimSpace(strings.ToUpper(r.Methods[0]) + " " + r.Path.Text)
	finding := handler.About(HandlerIgnoresIdempotencyKey.At(e.Site.Pos, format, handler.Name, route, e.Sink), e)
	finding.Severity, finding.Path, finding.Routes = r.severity(e), e.Sink, r.Patterns()
	finding.Related = append(finding.Related, evctl.Related{Position: r.site.Pos, Message: "the route"})
	finding.Remedy = "read Idempotency-Key and insert it in the transaction that creates the record"
	confidence := e.Confidence
	if r.usesPavedRoad {
		finding.Remedy = "pass the handler through the middleware's Handle"
	} else if followsTransition(e) || isInbox(e.Table) { // a row's state or a table of processed messages probably refuses the retry
		confidence = link.Low
	}
	c.byHandler[handler] = &unkeyedHandler{finding, confidence}
	c.found = append(c.found, c.byHandler[handler])
}

// severity is a warning with pavedroad, or if the path, the table or the handler names a record such as an order.
func (r registration) severity(e *link.Effect) evctl.Severity {
	resource := lastSegment(strings.TrimSuffix(r.Path.Text, "/"))
	if r.usesPavedRoad || namesBusinessRecord(resource+" "+e.Table+" "+e.Site.In.Name) {
		return evctl.Warning
	}
	return evctl.Info
}

// unkeyedCreation returns the insert, outgoing request or publish that a handler repeats when a client retries.
// It returns nil if none matches, or if the handler uses an idempotency key.
func (c *routeCheck) unkeyedCreation(handler *link.Func, matches func(*link.Effect) bool) *link.Effect {
	if c.usesKeys(handler) {
		return nil
	}
	for e := range effectsAt(handler.Sites) {
		if e.Kind == catalog.Publish && matches(e) {
			return e
		}
		if !addsDuplicate(e) {
			continue
		}
		isHarmless := e.Kind == catalog.Mutate && needsNoKey(c.Program, e)
		if !isHarmless && matches(e) {
			return e
		}
	}
	return nil
}

// unwrappedChange returns the first change of state by a handler that pavedroad's middleware does not wrap, or nil.
// The change does not count if the handler uses a key itself, or if the change tolerates a duplicate.
// Neither exception applies to a handler that asks for the middleware's transaction.
func (c *routeCheck) unwrappedChange(handler *link.Func) *link.Effect {
	needsMiddleware := c.pavedRoad.Reaches(handler, note.RoleTx) != nil
	if !needsMiddleware && c.usesKeys(handler) {
		return nil
	}
	for _, s := range handler.Sites {
		e := keys.Lasting(s)
		if e != nil && (needsMiddleware || !toleratesDuplicate(e)) {
			return e
		}
	}
	return nil
}

// usesKeys reports whether a handler reads or passes on an idempotency key, or has a parameter with a field for one.
func (c *routeCheck) usesKeys(handler *link.Func) bool {
	return keys.Handles(c.Program, handler) || c.CarriesKey(handler)
}
