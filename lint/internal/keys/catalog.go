package keys

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file holds the predicates on calls, by the catalogue and by the classes of package lineage.

// classOf returns the class of the called function, such as Pure or Random. A Call node keeps its class in Index.
func classOf(call trace.Ref) lineage.Class { return lineage.Class(call.Def().Index) }

// argumentCount returns the number of arguments of a Call node, whose first input is the receiver.
func argumentCount(call *lineage.Node) int { return len(call.In) - 1 }

// receiverOf returns the receiver of a call or, if a function value is called, that value.
func receiverOf(call trace.Ref) trace.Ref { return call.In(0) }

// firstArgument returns the first argument of a call, or the zero Ref.
func firstArgument(call trace.Ref) trace.Ref { return call.In(1) }

// hasSQL reports whether a call has an argument for SQL text. The calls of an ORM have none.
func hasSQL(call trace.Ref) bool { return call.Site().Roles[catalog.SQL].Kind != "" }

// followsFromOperands reports whether the result of a call depends only on its operands.
func followsFromOperands(call trace.Ref) bool {
	return classOf(call) == lineage.Pure || classOf(call) == lineage.Computed
}

// isCatalogued reports whether the catalogue gives a call any effect.
func isCatalogued(call trace.Ref) bool {
	s := call.Site()
	return s != nil && len(s.Site.Effects) > 0
}

// hasEffect reports whether the catalogue gives a call one of some effects.
func hasEffect(call trace.Ref, kinds ...catalog.Effect) bool {
	s := call.Site()
	return s != nil && slices.ContainsFunc(kinds, s.Site.Has)
}

// generates reports whether a call returns a random value or the time.
func generates(call trace.Ref) bool {
	class := classOf(call)
	return class == lineage.Random || class == lineage.Clock || hasEffect(call, catalog.NewID, catalog.NewOrderedID)
}

// returnsState reports whether the result of a call is stored state, here or in another system.
func returnsState(call trace.Ref) bool {
	return hasEffect(call, catalog.Read, catalog.Query, catalog.Write, catalog.CacheRead,
		catalog.Fetch, catalog.Mutate, catalog.RPC, catalog.Send)
}

// runsStep reports whether a call runs a step of pavedroad, which stores its result for later attempts.
func runsStep(call trace.Ref) bool {
	return hasEffect(call, catalog.RunTx, catalog.Run) && call.Site().Notes[note.Role] == note.RoleTx
}

// selectsWithoutTable reports whether a call runs a query such as SELECT gen_random_uuid().
func selectsWithoutTable(call trace.Ref) bool {
	readsNoTable := func(e *link.Effect) bool { return e.Verb == sqltext.Select && e.Table == "" }
	return hasEffect(call, catalog.Query, catalog.Read) && slices.ContainsFunc(call.Site().Effects, readsNoTable)
}

// truncatesToDay reports whether a call reduces a time to its day or a longer period.
func truncatesToDay(call trace.Ref) bool {
	switch n := call.Def(); n.Text {
	case "time.Year", "time.Month", "time.Day", "time.Date", "time.YearDay", "time.ISOWeek":
		return argumentCount(n) == 0
	case "time.Format":
		const timeOfDay = "345" // the layouts of hours, minutes and seconds have these digits
		layout := firstArgument(call).Def()
		return argumentCount(n) == 1 && layout.Op == lineage.Const && !strings.ContainsAny(layout.Text, timeOfDay)
	}
	return false
}

// wasOwnArgument reports whether a value is x after f(x), where f is the program's own function or a function value.
func wasOwnArgument(r trace.Ref) bool {
	n := r.Def()
	if n.Op != lineage.After {
		return false
	}
	wasReceiver := n.Index == 0 // the Index of an After is its position among the operands of the call
	return !wasReceiver && !callsLibrary(r.Maker())
}

// callsLibrary reports whether a call names a library's function. Only such a name has a dot, as in "json.Unmarshal".
func callsLibrary(call trace.Ref) bool { return strings.Contains(call.Def().Text, ".") }

// passedToUnknownCode reports whether a value is x after f(x), where f is no library's function and was not resolved.
func passedToUnknownCode(r trace.Ref) bool {
	s := r.Maker().Site()
	return wasOwnArgument(r) && s != nil && trace.IsUnresolved(s)
}
