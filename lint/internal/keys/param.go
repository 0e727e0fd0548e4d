package keys

import (
	"slices"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file classifies a parameter of a function that has an unknown caller.

// param returns the origins of such a parameter. The argument passed holds the origins of what the known callers pass.
// Without a known caller, a parameter counts as Stable unless its name says otherwise.
func (q *query) param(v trace.Value, passed origins) origins {
	p := describeParam(v.Ref)
	// A library that calls a handler passes a request or a message, and a method value brings its own receiver.
	callerChoosesValue := !p.isReceiver && !p.ofHandler
	switch {
	case callersClimbed(v.Frame) >= trace.MaxCalls:
		return only(Unknown, "a long chain of callers")
	case callerChoosesValue && q.mayGetFreshValue(v):
		return passed.union(only(Unknown, p.description+", which is called through a function value"))
	case len(passed) > 0: // the known callers decide
		return passed
	case p.isReceiver && v.InField(): // s.id may belong to a shared service or to one order
		return only(setting, "a field of "+p.description)
	case namesAttempt(p.name):
		return ofAttempt(p.name)
	case !v.InField() && namesChangingValue(p.name): // attempt changes, but attempt.OrderID need not
		return ofChangingValue(p.name)
	}
	return only(Stable, p.description)
}

// A parameter describes a Param node.
type parameter struct {
	name        string // empty for a receiver
	description string // for a finding
	isReceiver  bool
	ofHandler   bool // the function handles requests or messages
}

func describeParam(r trace.Ref) parameter {
	n := r.Def()
	operand := n.Index // 0 is the receiver, and 1 the first parameter
	p := parameter{description: "the receiver", isReceiver: operand == 0}
	funcKey := n.Text
	f := r.Frame.FuncWithKey(funcKey)
	if f == nil {
		return p
	}
	if 0 < operand && operand <= len(f.Params) {
		p.name = f.Params[operand-1].Name
		p.description = "parameter " + p.name
	}
	p.description += " of " + f.Name
	p.ofHandler = f.Request.Takes || f.Consumer
	return p
}

// mayGetFreshValue reports whether a caller that is not followed may pass a random value for a parameter.
func (q *query) mayGetFreshValue(param trace.Value) bool {
	if param.Lost { // a limit or unknown code hides a caller
		return true
	}
	funcKey := param.Def().Text
	return slices.ContainsFunc(q.Callers(param.Frame, funcKey), q.passesFresh)
}

// passesFresh reports whether a library gets a random value beside a function, which it may call with that value:
//
//	lib.Run(charge, uuid.NewString())
func (q *query) passesFresh(caller *trace.Context) bool {
	call := caller.Taker // the library call that gets the function as an argument
	if passedToLibrary := call.Frame != nil; !passedToLibrary {
		return false
	}
	arguments := call.Def().In[1:] // without the receiver
	return slices.ContainsFunc(arguments, func(in int) bool {
		argument := call.To(in)
		if n := argument.Def(); n.Op == lineage.Func || n.Holds == lineage.Context {
			return false
		}
		return q.sideQuery().value(argument).has(Fresh)
	})
}
