package paved

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A Handler is a function that the library calls with a request or an event.
type Handler struct {
	*link.Func            // nil if it is not found
	Given      *link.Site // the call that registers the handler; nil if it was found only by its use of the transaction
	Inbox      bool       // the handler gets events from an inbox, and no requests
	Deprecated bool       // the handler runs under the deprecated method Wrap, and not under Handle
	Doubtful   bool       // its router or its methods are not known, so the middleware may not handle its requests
}

// Handlers returns three kinds of functions:
//   - the handlers that are given to the library directly;
//   - the handlers of the routes that need an idempotency key and stand behind the middleware;
//   - the functions without a caller that ask for the transaction or run a step, such as RPC methods.
//
// The function keyed tells how surely the methods of a route need an idempotency key.
func (x *Index) Handlers(keyed func(route *link.Site) Cover) []Handler {
	wraps := x.sites[note.RoleWrap]
	l := handlerList{Index: x, seen: map[*link.Func]bool{}, deprecated: slices.ContainsFunc(wraps, isDeprecated)}
	l.addInboxes()
	inboxes := len(l.handlers)
	l.addWrapped()
	l.addRoutes(keyed)
	l.addEntryPoints()
	usesMiddleware := len(wraps) > 0
	foundRequestHandler := len(l.handlers) > inboxes
	if usesMiddleware && !foundRequestHandler { // a Handler without a Func stands for the handlers that were missed
		l.add(Handler{Given: wraps[0]})
	}
	return l.handlers
}

// isDeprecated reports whether a site with RoleWrap is a call of Wrap, and not of Handle.
func isDeprecated(wrap *link.Site) bool { return Note(wrap, note.Deprecated) != "" }

// A handlerList collects handlers, each function once.
type handlerList struct {
	*Index
	handlers   []Handler
	seen       map[*link.Func]bool
	deprecated bool // the program calls Wrap, so a handler whose own call of Wrap or Handle is not known counts as Deprecated
}

// add adds a copy of a handler for each function, or the handler itself if there are no functions.
func (l *handlerList) add(h Handler, funcs ...*link.Func) {
	if len(funcs) == 0 {
		l.handlers = append(l.handlers, h)
	}
	for _, f := range funcs {
		if !l.seen[f] {
			l.seen[f] = true
			h.Func = f
			l.handlers = append(l.handlers, h)
		}
	}
}

func (l *handlerList) addInboxes() {
	for _, s := range l.sites[note.RoleNew] {
		if takesHandler(s) {
			l.add(Handler{Given: s, Inbox: true}, l.functions(handlerOf(s), 0)...)
		}
	}
}

// addWrapped adds the arguments of Handle and Wrap. An argument of Wrap that is no known function is taken for a router.
func (l *handlerList) addWrapped() {
	for _, s := range l.sites[note.RoleWrap] {
		funcs := l.functions(handlerOf(s), 0)
		isHandle := takesHandler(s) && !isDeprecated(s)
		if isHandle || len(funcs) > 0 {
			l.add(Handler{Given: s, Deprecated: isDeprecated(s)}, funcs...)
		}
	}
}

// addRoutes adds the handlers of keyed routes behind the middleware. The certain routes go first,
// so that a handler of several routes is doubtful only if all of them are.
func (l *handlerList) addRoutes(keyed func(route *link.Site) Cover) {
	var doubtful []*link.Site
	for _, route := range l.routes() {
		if !takesHandler(route) || !l.Wraps(route) {
			continue
		}
		if l.isResultOfHandle(handlerOf(route)) { // addWrapped has added the handler
			continue
		}
		// The route must both stand behind the middleware and need a key, so the weaker certainty counts.
		switch min(l.cover(route), keyed(route)) {
		case Surely:
			l.add(Handler{Given: route, Deprecated: l.deprecated}, l.functions(handlerOf(route), 0)...)
		case Maybe:
			doubtful = append(doubtful, route)
		}
	}
	for _, route := range doubtful {
		for _, f := range l.functions(handlerOf(route), 0) {
			usesTx := l.Reaches(f, note.RoleTx) != nil // only the middleware supplies that transaction
			l.add(Handler{Given: route, Deprecated: l.deprecated, Doubtful: !usesTx}, f)
		}
	}
}

// isResultOfHandle reports whether a handler is the result of Handle.
func (l *handlerList) isResultOfHandle(handler trace.Operand) bool {
	call := l.funcs.Producer(handler)
	return call != nil && hasRole(call, note.RoleWrap) && !isDeprecated(call)
}

// addEntryPoints adds the functions without a caller that reach the transaction other than through a known handler.
func (l *handlerList) addEntryPoints() {
	for _, f := range l.program.Funcs {
		isEntry := len(f.Callers) == 0 && !f.Library
		if isEntry && l.reachesAvoiding(f, note.RoleTx, l.seen) != nil {
			l.add(Handler{Deprecated: l.deprecated}, f)
		}
	}
}
