package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file evaluates the constants that name an event: event types, versions and topics.
//
// The answer may depend on the caller, as in func send(event any). Such a parameter is open until a caller is chosen.
// A function that meets an open value returns it as its result pending, and is then run again for each caller.
// A function that needs no further caller returns resolved().

// maxConcatNesting bounds the depth to which nested concatenations are folded.
const maxConcatNesting = 12

// evaluate returns the one constant that a value has, or "". It ignores a value from the environment,
// so the following topic counts as "orders":
//
//	topic := cmp.Or(os.Getenv("TOPIC"), "orders")
func evaluate(w trace.Walk, v trace.Value) (constant string, pending trace.Value) {
	return evaluateNested(w, v, 0)
}

// evaluateNested also folds a concatenation such as prefix + ".paid". depth counts the concatenations around v.
func evaluateNested(w trace.Walk, v trace.Value, depth int) (constant string, pending trace.Value) {
	origin := single(slices.DeleteFunc(contentOrigins(w, v), isFromEnvironment))
	if origin.Open {
		return "", origin
	}
	if isConstant(origin) {
		return origin.Def().Text, resolved()
	}
	isConcatenation := origin.Is(lineage.Mix) && origin.Def().Is(lineage.Concat)
	if !isConcatenation || depth >= maxConcatNesting {
		return "", resolved()
	}
	for i := range origin.Def().In {
		part, pendingPart := evaluateNested(w, valueOf(origin.In(i)), depth+1)
		if part == "" {
			return "", pendingPart
		}
		constant += part
	}
	return constant, resolved()
}

func isFromEnvironment(origin trace.Value) bool {
	callee := origin.Maker().Def().Key
	return callee == "os.Getenv" || callee == "os.LookupEnv"
}

// isOpenParameter reports whether a pending value is a whole parameter, and not a field of a parameter.
func isOpenParameter(v trace.Value) bool { return v.Open && isWhole(v) }

// constant evaluates a value in the query's context, or else in the whole program.
func (q query) constant(v trace.Value) (constant string, pending trace.Value) {
	constant, pending = evaluate(q.walk, v)
	if constant == "" && !pending.Open {
		constant = q.globalConstant(v)
	}
	return constant, pending
}

// globalConstant returns the one constant that a value has for all callers and all stores to its field, or "".
func (q query) globalConstant(v trace.Value) string {
	constant, _ := evaluate(q.wholeProgram(), v) // this walk leaves no parameter open
	return constant
}

// topic returns the constant value of a topic, or "". Unlike [query.constant], it avoids a search of the callers
// for a field such as cfg.Topic, because the whole program usually stores one value in that field.
func (q query) topic(v trace.Value) (constant string, pending trace.Value) {
	constant, pending = evaluate(q.walk, v)
	if constant != "" || isOpenParameter(pending) {
		return constant, pending
	}
	if constant = q.globalConstant(v); constant != "" {
		return constant, resolved()
	}
	callerMayDecide := slices.ContainsFunc(contentOrigins(q.wholeProgram(), v), isConstant)
	if callerMayDecide { // the program stores several values, and a chosen caller may single out a constant one
		return "", pending
	}
	return "", resolved()
}

// constantList returns the elements of a list. ok is true only if all elements are constants.
func (q query) constantList(list trace.Value) (constants []string, ok bool, pending trace.Value) {
	for _, element := range contentOrigins(q.walk, list.Elements()) {
		if !isConstant(element) {
			return nil, false, pendingIfOpen(element)
		}
		constants = append(constants, element.Def().Text)
	}
	return constants, true, resolved()
}

// settingNames returns the names of the setting that a value is read from, or nil:
//
//	viper.GetString("topics.paid") // paid, topics.paid
//	cfg.Topics.Paid                // Topics, Paid
func (q query) settingNames(v trace.Value) (names []string) {
	origin := single(contentOrigins(q.wholeProgram(), v))
	firstArgument := origin.Maker().In(1).Def() // input 0 is the receiver
	if isLookupByName := origin.Is(lineage.Result) && firstArgument.Op == lineage.Const; isLookupByName {
		setting := firstArgument.Text
		lastPart := setting[strings.LastIndexByte(setting, '.')+1:]
		return []string{lastPart, setting}
	}
	lastTwoSteps := origin.Path[max(0, len(origin.Path)-2):]
	for _, step := range lastTwoSteps {
		if isInSource(step) {
			names = append(names, step.Name)
		}
	}
	return names
}

// isInSource reports whether a step is a selection in the analysed code, such as cfg.Topic,
// and not a step that this package has added to ask for a field.
func isInSource(step trace.Step) bool { return isNode(step.At) }
