package flow

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/frameworks"
)

// This file recognises the methods whose result a framework publishes, as with @SendTo or Spring Cloud Stream.

const streamLabel = "Cloud Stream's output binding"

// sendResult ends a method with the publish of its result, if a framework sends that.
// The line is that of the last return, or 0 if none was found.
func (r *reader) sendResult(m method, returned value, line int) {
	_, resultType := classfile.Types(m.Descriptor)
	isVoid, neverReturns := resultType == "V", line == 0
	if isVoid || neverReturns {
		return
	}
	// The framework sends the result after the method has returned, and so outside of the method's transaction.
	at := place{line: line, nesting: 1, scope: &scope{propagation: leaves}}
	sender, isSent := r.methodAnnotation(m, frameworks.SendsResult)
	switch {
	case isSent && !r.methodHas(m, frameworks.Reply): // @SendTo("orders") Event handle(Order order)
		r.add(&Call{Kind: Publish, Label: "@" + simpleName(sender.Type)}, at)
	case returnsNothing(m): // Cloud Stream has nothing to send
	case returned.isClosure() && isStreamFunction(resultType) && r.methodHas(m, frameworks.Bean):
		// @Bean Function<Order, Event> process() { return order -> …; }
		// The function runs later, for each message, so it gets a branch of its own from the entry.
		r.current, at.line = entryBlock, returned.function.line
		r.run(returned.function, nil, at)
		call := &Call{Kind: MayPublish, Label: streamLabel} // a parent or a starter may bring Cloud Stream
		if r.module.HasCloudStream() {
			call.Kind = Publish
		}
		r.addSendIfCalls(call, at)
	case m.Name == "apply" && slices.ContainsFunc(m.class.Supertypes, isStreamFunction) && r.module.HasCloudStream():
		// class Process implements Function<Order, Event> { public Event apply(Order order) { … } }
		r.addSendIfCalls(&Call{Kind: MayPublish, Label: streamLabel}, at)
	}
}

// addSendIfCalls adds the send unless the function has no calls, and so only converts a value.
func (r *reader) addSendIfCalls(send *Call, at place) {
	if len(r.routine.Calls) > 0 {
		r.add(send, at)
	}
}

// isStreamFunction reports whether Spring Cloud Stream can bind the results of a bean of a type.
func isStreamFunction(typ string) bool {
	name, isJava := strings.CutPrefix(typ, "java/util/function/")
	if isJava {
		return slices.Contains([]string{"Function", "BiFunction", "UnaryOperator", "Supplier"}, name)
	}
	return strings.HasPrefix(typ, "kotlin/jvm/functions/")
}

// returnsNothing reports whether the last type argument of a method's result stands for no value, as in Function<Flux<Order>, Mono<Void>>.
func returnsNothing(m method) bool {
	last := strings.TrimRight(m.Signature, ">;")
	suspendsForNothing := strings.Contains(m.Signature, "/Continuation<-Lkotlin/Unit;>")
	return strings.HasSuffix(last, "Ljava/lang/Void") || strings.HasSuffix(last, "Lkotlin/Unit") || suspendsForNothing
}
