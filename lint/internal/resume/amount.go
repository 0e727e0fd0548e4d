package resume

import (
	"cmp"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file judges the origins of amounts, which are numbers and times. An amount is safe only if it is
// computed from constants, the stored request and the results of steps.

func isAmount(v trace.Value) bool {
	return v.Def().Quantity != lineage.NoQuantity || classOf(v.Maker()) == lineage.Clock
}

// unknownOrigin returns the source for an origin of an amount, or the zero Source if the origin is safe or is a call.
func (a *attempt) unknownOrigin(v trace.Value) Source {
	switch n := v.Def(); {
	case n.Holds == lineage.Context:
	case n.Op == lineage.Global && !a.isConstantVariable(n.Key):
		return Source{Kind: Read, Text: n.Text}
	case n.Op == lineage.Param && (n.Index == receiverOperand || n.Text != a.handler):
		if v.InField() {
			return Source{Kind: Read, Text: "the field " + strings.Join(v.Fields(), ".")}
		}
		return Source{Kind: Read, Text: "a value from outside the handler"}
	case n.Is(lineage.Received), v.TooDeep():
		return Source{Kind: Read, Text: "a value of unknown origin"}
	}
	return Source{}
}

// isConstantVariable reports whether the program assigns a package variable only in its declaration, and from constants.
func (a *attempt) isConstantVariable(key string) bool {
	varies := func(r trace.Ref) bool {
		op := r.Def().Op
		return op == lineage.Param || op == lineage.Global || op == lineage.Unknown || op == lineage.Call && !computes(r)
	}
	return !slices.ContainsFunc(a.Labelled(key, 0), func(store trace.Ref) bool {
		return !naming.IsInitializer(store.Frame.Func.Key) || store.DependsOn(varies)
	})
}

// checkResult records the result of a call without a body if it makes an amount vary. It returns the usage of the call's operands.
func (s *search) checkResult(v trace.Value, use usage) usage {
	call := v.Maker()
	n, class := call.Def(), classOf(call)
	if n.Key == "net/http.MaxBytesReader" || n.Key == "io.LimitReader" { // the limit changes no amount in the body
		return asValue
	}
	if use < asAmount || computes(call) {
		return use
	}
	isFresh := class == lineage.Clock || class == lineage.Random || v.Def().Quantity == lineage.Time
	isCreatedByStep := isFresh && use != asSelector && s.made[n] && !s.isOutside(call)
	if !isCreatedByStep {
		s.add(Source{Kind: Read, Text: "the result of " + cmp.Or(n.Text, "a function"), Position: position(call)})
	} else if class == lineage.Clock { // time.Since(start) also depends on start
		return use
	}
	return asValue
}

// computes reports whether the result of a call without a body follows from the operands.
func computes(call trace.Ref) bool {
	pkg, _, _ := strings.Cut(call.Def().Text, ".")
	switch classOf(call) {
	case lineage.Pure:
		return pkg != "flag" && pkg != "expvar"
	case lineage.Computed:
		first := call.In(firstArgument).Def()
		isName := first.Op == lineage.Const && first.Quantity == lineage.NoQuantity || first.Is(lineage.Concat)
		isFunction := call.In(receiverOperand).Def().Op == lineage.Zero
		looksUp := isFunction && (isName || len(call.Def().In) == firstArgument) // viper.GetInt("fee"), config.Fee()
		return !looksUp || lineage.IsNumberPackage(pkg) || pkg == "errors"
	}
	return readsNoState.MatchString(call.Def().Key)
}

func classOf(call trace.Ref) lineage.Class { return lineage.Class(call.Def().Index) }
