package link

import (
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
)

// A callEdge copies the effects of one target (a callee or a callback) to its call site. It rewrites each copy
// in the caller's terms: a parameter of the target becomes the site's argument. In the methods,
// inner is the target's effect and e is the copy, whose field Next points to inner.
type callEdge struct {
	*siteUpdate
	target Target

	// A consumer is a goroutine that fetches messages. Its effects are marked as Apart,
	// because they are not paired with the effects of the function that starts it.
	inConsumer     bool // the target itself runs as a consumer, as in go consume()
	startsConsumer bool // the target starts a consumer, so only the effects of its goroutines are apart

	besideOutbox bool // the target publishes, and another target of the site writes to an outbox instead
}

func newCallEdge(u *siteUpdate, t Target) callEdge {
	isConsumerGoroutine := u.site.How == effects.Go && t.does(catalog.Fetch)
	return callEdge{
		siteUpdate:     u,
		target:         t,
		inConsumer:     t.Apart || isConsumerGoroutine,
		startsConsumer: t.startsConsumer(),
		besideOutbox:   !t.Concrete && t.does(catalog.Publish) && u.site.hasOutboxAlternative(t),
	}
}

func (c callEdge) inheritEffects() {
	for _, inner := range c.target.Effects {
		switch {
		case inner.Kind == Call:
			c.resolveCallback(inner)
		case inner.Kind == catalog.HandOff && !c.target.isClosure():
			// A send on a channel counts only in the declaration that contains it.
		case inner.unknownSQL && inner.SQL.Kind == effects.Param:
			// The caller's text decides whether the query may write; see bindSQL.
		default:
			c.inherit(inner)
		}
	}
}

// inherit adds a copy of the target's effect to the site, unless the site's arguments rule it out.
func (c callEdge) inherit(inner *Effect) {
	e := &c.candidate // a reused buffer, so that only an admitted copy is allocated
	*e = *inner
	if methodMayRun := c.narrower.bindDispatch(e, c.site, c.target); !methodMayRun {
		return
	}
	if resultMayRun := c.bindReturned(e); !resultMayRun {
		return
	}
	e.Site, e.Next, e.Arg = c.site, inner, c.target.Arg
	e.Tx = c.site.toCaller(inner.Tx, c.target)
	c.setContext(e)
	c.setClosureCall(e)
	c.bindSQL(e)
	c.bindRow(e)
	c.refineKind(e)
	c.limitConfidence(e)
	if handlerMayRun := bindHandlerKey(&c.graph.slots, e, c.site, c.target); !handlerMayRun {
		return
	}
	if c.admit(e) {
		c.site.Effects = append(c.site.Effects, new(*e))
	}
}

// setContext records how the site runs the target: in a transaction, a retry, a loop or a consumer.
func (c callEdge) setContext(e *Effect) {
	t, inner := c.target, e.Next
	e.InTx = inner.InTx || t.Tx
	e.Retried = inner.Retried || t.Retry
	e.Apart = c.isApart(inner)

	e.loops = max(t.loops, inner.lifetime())
	if c.site.Has(catalog.HandOff) { // the site only hands a value over, so the target's loops do not count for it
		e.loops = finite
	}
	e.outcome = anyOutcome
	if t.isCallee() { // the result of a callback is not the result of the site's call
		e.outcome = inner.outcomeOfFunc()
	}
	e.element = nil
	if t.listed { // the target is one of a list of callbacks, whose effects must be told apart
		e.element = t.Func
	}
}

// setClosureCall records the publishing call of a target that is another function's closure, or is called as a value.
func (c callEdge) setClosureCall(e *Effect) {
	t := c.target
	isValue := t.isClosure() || t.isCallee() && c.site.Called.Kind != effects.Unknown
	isHandwritten := !t.Dependency && !t.Generated
	switch {
	case !e.isPublish() || e.isSettled(): // the callers need only one example of a settled publish
		e.closureCall = nil
	case isValue && isHandwritten && !inSameDeclaration(t.Key, c.site.In.Key):
		e.closureCall = e.Next.Site
	}
}

// isApart reports whether an effect of the target belongs to a goroutine that fetches messages.
func (c callEdge) isApart(inner *Effect) bool {
	inStartedConsumer := c.startsConsumer && inner.How == effects.Go
	return inner.Apart || c.inConsumer || inStartedConsumer
}

// bindSQL classifies a query whose text is a parameter of the target by the site's argument.
func (c callEdge) bindSQL(e *Effect) {
	inner := e.Next
	if inner.SQL.Kind != effects.Param {
		return
	}
	e.Kind, e.SQL = catalog.Query, effects.Value{} // the query is classified afresh
	q := sqlQuery{text: c.site.toCaller(inner.SQL, c.target), in: c.site.In, returnsRows: inner.Kind == catalog.Read}
	if possibleWrite := q.classify(c.graph, e); possibleWrite != nil {
		c.add(possibleWrite)
	}
	if e.IsWrite() && isOutboxName(e.Table) {
		e.setKindByName(catalog.Outbox)
	}
}

// bindRow finds the table of a write if the target stores one of its parameters.
// The type of the site's argument names the table:
//
//	func save(row any) { db.Create(row) }
//	save(&Order{}) // writes the table order
func (c callEdge) bindRow(e *Effect) {
	s, row := c.site, e.row
	switch {
	case row.Kind != effects.Param: // the callers do not supply the row
	case row.Of == s.In.Key: // the target is a closure that captures the caller's parameter
		e.row.Of = ""
	case !belongsTo(row, c.target.Func): // a parameter of a function further out
	case c.target.isCallback() || row.Index >= len(s.Args): // the argument is unknown
		e.row = effects.Value{}
	default: // the site's argument is the row
		c.setRow(e, s.Args[row.Index])
	}
}

// setRow names the table of a write by the type of the stored row.
// If the type is unknown, the effect keeps the row, because a caller further up may know the type.
func (c callEdge) setRow(e *Effect, row effects.Value) {
	if row.Type == "" {
		e.row = row
	} else {
		e.row = effects.Value{}
		e.Table, e.tableInferred = tableOfModel(row.Type), true
	}
	if e.IsWrite() && c.graph.decls.isOutboxTable(e.Table) {
		e.setKindByName(catalog.Outbox)
	}
}

// refineKind corrects the kind of an effect by facts that only the caller has. A NATS publish to the reply
// subject of a request becomes a possible publish. A write that stands in for a broker becomes a Queue.
func (c callEdge) refineKind(e *Effect) {
	isUnsettledNATSPublish := e.isPublish() && !e.isSettled() && strings.Contains(e.Func, natsPackage)
	if isUnsettledNATSPublish && isReplyAddress(c.graph, e.argument(addressRole(e.Func)), c.site.In) {
		e.setMayPublish(replyReason)
	}
	if e.IsWrite() && c.site.isQueueInTable(c.target) {
		e.Kind = Queue
	}
}

// limitConfidence lowers the confidence of an effect if the site may call another function instead.
func (c callEdge) limitConfidence(e *Effect) {
	if c.target.Concrete { // the site has no alternative to the target
		return
	}
	e.Confidence = min(e.Confidence, Medium)
	// If the site may use an outbox instead, the publish keeps its confidence only where the broker is known to be passed.
	if e.Next.isPublish() && c.besideOutbox {
		someUsePassesBroker := c.site.reached[c.target.Func] == certain
		e.perUse = someUsePassesBroker // bindDispatch then checks each caller
		if !someUsePassesBroker {
			e.Confidence = Low
		}
	}
}
