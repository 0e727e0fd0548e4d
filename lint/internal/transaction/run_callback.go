// This file runs the functions that a call passes to a library:
//
//	db.Transaction(func(tx *gorm.DB) error { … })

package transaction

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
)

// A callback is a function among the arguments of a call, with the site at which linking knows it to be called.
type callback struct {
	value    *abstractValue
	fn       *link.Func
	site     *link.Site
	byCallee bool // the catalogue says that the callee runs the function
}

// runCallbacks runs the function arguments of a call. With a transaction in tx, it runs those that get the
// transaction. With nil, it runs the others. So each callback runs once, although one call may come here in both ways.
func (r *run) runCallbacks(c call, tx valueSet) {
	wantsTx := tx != nil
	for _, arg := range slices.Concat(c.args...) {
		if arg.kind != kindFunc {
			continue
		}
		if found, ok := r.findCallback(c, arg, wantsTx); ok {
			r.runCallback(c, found, tx)
		}
	}
}

// findCallback finds the site at which a function value among the arguments of c is called. If the catalogue says
// that the callee runs its argument, that site is c itself. Otherwise it is a site that the summary has added.
// If wantsTx is true, only a callback that gets a transaction matches; if false, only any other callback.
func (r *run) findCallback(c call, value *abstractValue, wantsTx bool) (callback, bool) {
	for _, s := range r.top.fn.Sites {
		fn := r.code.instanceAt(value.text, s)
		if fn == nil {
			continue
		}
		byCallee := s == c.site && runsItsArgument(s)
		callsFn := byCallee || isAddedSite(s, fn, c)
		givesTx := byCallee && directEffect(s) != nil // as db.Transaction(f) does, and retry.Do(f) does not
		if callsFn && givesTx == wantsTx {
			return callback{value: value, fn: fn, site: s, byCallee: byCallee}, true
		}
	}
	return callback{}, false
}

// isAddedSite reports whether the summary has added a site for a function that the call c passes. Such a site names
// the function, has no arguments, and stands at or before the line of c.
func isAddedSite(s *link.Site, fn *link.Func, c call) bool {
	return s.Func == fn.Key && s.Pos.Line <= c.expr.Pos.Line && s.Args == nil
}

// runsItsArgument reports whether the catalogue says that the callee runs a function that it is given.
func runsItsArgument(s *link.Site) bool {
	return slices.ContainsFunc([]catalog.Effect{catalog.RunTx, catalog.BindTx, catalog.Run, catalog.Retry}, s.Site.Has)
}

// runCallback runs one callback. A context parameter inherits from the context of the call,
// if the callee itself runs the callback. Any other parameter gets tx, or is unknown if tx is nil.
func (r *run) runCallback(c call, cb callback, tx valueSet) {
	args := make([]valueSet, len(cb.fn.Params))
	for i, p := range cb.fn.Params {
		inheritsContext := cb.byCallee && strings.HasSuffix(p.Type, "Context") && c.contextArg() != nil
		switch {
		case inheritsContext:
			args[i] = r.callbackContext(c.contextArg(), tx)
		case tx != nil:
			args[i] = tx
		default:
			args[i] = unknown()
		}
	}
	if cb.site.How == effects.Go {
		leave := r.startGoroutine()
		defer leave()
	}
	r.top.site = cb.site // liftToStack looks for the effects of the callback at this site
	r.follow(call{expr: c.expr, site: cb.site, callee: cb.value, recv: cb.value.from, args: args}, cb.fn)
	r.top.site = c.site
}

// callbackContext returns a child of a context, bound to the transaction if there is one.
func (r *run) callbackContext(parent, tx valueSet) valueSet {
	values := map[string]valueSet{}
	if tx != nil {
		values[boundTxCell] = tx
	}
	return r.newContext(parent, values)
}
