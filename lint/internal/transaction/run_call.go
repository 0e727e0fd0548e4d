// This file resolves the callees of a call, and follows the repository's functions.

package transaction

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/wiring"
	"github.com/evctl/evctl/lint/link"
)

// Limits on nested calls.
const (
	maxDepth           = 40
	maxIrrelevantDepth = 4 // of functions that lead to no write
)

// call runs each function that a call may reach, and joins the results.
// Here and below, an empty list of results means that nothing is known about them.
func (r *run) call(n *wiring.Node) []valueSet {
	callees := r.evaluate(n.Callee())
	args := r.evaluateList(n.Args())
	site := r.code.siteAt(r.top.fn, n.Pos)
	r.top.site = site
	for _, arg := range args {
		r.request.usePoint(arg, r.top.condition)
	}
	return r.oneOf(len(callees), func(i int) []valueSet {
		return r.invoke(call{expr: n, site: site, callee: callees[i], recv: callees[i].from, args: args})
	})
}

// oneOf runs n calls of which one happens, and joins their results.
// If one of the calls gives no results, each joined result may also be unknown.
func (r *run) oneOf(n int, runCall func(i int) []valueSet) (joined []valueSet) {
	someUnknown := false
	arms := make([]arm, n)
	for i := range arms {
		arms[i] = func() bool {
			results := runCall(i)
			someUnknown = someUnknown || len(results) == 0
			joined = joinResults(joined, results)
			return true
		}
	}

	// While one of several callees runs, the frames that it pushes and the uses that it records count as guessed.
	f := r.top
	wasGuessed := f.guessed
	f.guessed = wasGuessed || n > 1
	r.either(arms...) // every arm continues
	f.guessed = wasGuessed

	if someUnknown {
		for i := range joined {
			joined[i] = join(joined[i], unknown())
		}
	}
	return joined
}

// joinResults joins two lists of results by position. It may change joined in place.
func joinResults(joined, results []valueSet) []valueSet {
	for i, v := range results {
		if i == len(joined) {
			joined = append(joined, nil)
		}
		joined[i] = join(joined[i], v)
	}
	return joined
}

// invoke calls one callee.
func (r *run) invoke(c call) []valueSet {
	callee := c.callee
	isInlineLiteral := callee.frame != nil && callee.text == "" // a closure without a key, as in func() { … }()
	switch {
	case callee.kind != kindFunc: // a function value that the run could not follow
		c.recv = unknown()
		return r.callTargets(c)
	case isInlineLiteral:
		return r.enter(&frame{fn: r.top.fn, outer: callee.frame, inline: true}, callee.code, nil, c.args)
	case c.hasDeclaredEffect():
		return r.callLibrary(c)
	case callee.code.Op == wiring.Method:
		return r.callInterface(c)
	}
	if fn := r.code.instanceAt(callee.text, c.site); fn != nil {
		return r.follow(c, fn)
	}
	if c.callsTypeParameter() {
		return r.callTargets(c)
	}
	return r.callLibrary(c)
}

// callInterface calls a method of an interface on each value of the receiver.
func (r *run) callInterface(c call) []valueSet {
	receivers := c.recv.without(kindNil)
	if len(receivers) == 0 {
		receivers = unknown()
	}
	return r.oneOf(len(receivers), func(i int) []valueSet { return r.callMethod(c, receivers[i]) })
}

// callMethod calls an interface's method on one receiver: the method of a known struct type,
// the library's method of a handle or a context, or else the callees that linking has found.
func (r *run) callMethod(c call, recv *abstractValue) []valueSet {
	c.recv = valueSet{recv}
	if recv.kind == kindStruct && recv.text != "" {
		typeName, methodName := recv.text, c.callee.text
		if fn := r.code.instanceAt(typeName+"."+methodName, c.site); fn != nil {
			return r.follow(c, fn)
		}
		c.recv = r.embeddedHandle(recv)
	}
	switch c.recv[0].kind {
	case kindTx, kindPool, kindDerived, kindContext:
		if hasOnlyIndirectEffects(c.site) {
			return r.callTargets(c) // callLibrary would lose the effects of the callees
		}
		return r.callLibrary(c)
	}
	return r.callTargets(c)
}

// hasOnlyIndirectEffects reports whether a site has effects, but none that the call itself has on a database.
// The site may be nil.
func hasOnlyIndirectEffects(s *link.Site) bool {
	return s != nil && len(s.Effects) > 0 && directEffect(s) == nil
}

// embeddedHandle returns the only field of a struct such as struct{ *sql.Tx }, whose methods the struct promotes.
// The result is unknown for any other struct.
func (r *run) embeddedHandle(s *abstractValue) valueSet {
	const ownFieldsOnly = 1
	transactions := r.transactionsIn(ownFieldsOnly, valueSet{s})
	if len(transactions) == 1 && len(s.fields) == 1 {
		for name := range s.fields { // the only field
			return r.field(s, name)
		}
	}
	return unknown()
}

// callTargets runs the callees that linking has found, for a callee that the run does not know.
func (r *run) callTargets(c call) []valueSet {
	var targets []*link.Func
	if c.site != nil {
		for _, t := range c.site.Targets {
			if isOwnCallee(t) {
				targets = append(targets, t.Func)
			}
		}
	}
	alternatives := len(targets)
	mayCallLibrary := len(targets) == 0 || callsLibrary(c.site) // a call with targets has a site
	if mayCallLibrary {
		alternatives++ // the last alternative is a call of a library
	}
	return r.oneOf(alternatives, func(i int) []valueSet {
		if i < len(targets) {
			return r.follow(c, targets[i])
		}
		return r.callLibrary(c)
	})
}

// follow runs a function of the repository. The result is nil if the body is not run.
func (r *run) follow(c call, fn *link.Func) []valueSet {
	passesFunc := slices.Concat(c.args...).someOf(kindFunc)
	switch {
	case r.isRecursion(fn, passesFunc):
		return nil // the calls in progress have the same writes
	case !passesFunc && r.canSkip(c, fn):
		r.request.respond(c, r.top) // a skipped helper may still send a refusal
		return nil
	case r.code.body(fn) == nil, r.top.depth >= maxDepth, !r.hasSteps(): // the body is missing, or beyond a limit
		r.recordUnknownWrites(fn)
		return nil
	}
	if c.recv == nil {
		c.recv = unknown()
	}
	return r.enter(&frame{fn: fn, outer: c.callee.frame}, r.code.body(fn), c.recv, c.args)
}

// isRecursion reports whether a call of a function repeats a call that is on the stack. A call that passes a function
// may nest once, because withTx(func() { withTx(…) }) runs other code the second time.
func (r *run) isRecursion(fn *link.Func, passesFunc bool) bool {
	active := r.top.activeCalls(fn)
	if passesFunc {
		return active > 1
	}
	return active > 0
}

// canSkip reports whether a callee leads to no write, and either is too deep or only computes plain data.
func (r *run) canSkip(c call, fn *link.Func) bool {
	if isRelevant(fn) {
		return false
	}
	computesData := c.returns(wiring.Data) && !c.operands().some((*abstractValue).hasStructure)
	return computesData || r.top.irrelevantDepth >= maxIrrelevantDepth
}

// recordUnknownWrites records the writes of a function whose body is not run. Their handles are unknown.
func (r *run) recordUnknownWrites(fn *link.Func) {
	for _, e := range fn.Effects {
		if isAnyWrite(e) {
			r.record(&use{effect: e, handle: unknown()}, inSkippedCallee)
		}
	}
}
