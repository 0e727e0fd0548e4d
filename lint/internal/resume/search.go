package resume

import (
	"slices"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the inputs of a handler's steps that may differ on a resumed attempt. A step is a call such as
// idempotency.Step (attempt.go). A source is a value that may differ, such as a header (source.go).

// maxValues bounds the values that are followed for one handler.
const maxValues = 50_000

// A search follows the data and control dependences of steps back to their sources.
type search struct {
	*attempt
	input Input // the template for the next source that is found
	seen  map[question]bool
	found []Input
}

// A question asks for the sources of a value. The flag onlyFailure is set if the value matters only for a test such as
// err != nil. A read from a database then does not count as a source, because a failed read is retried.
type question struct {
	trace.Key
	onlyFailure bool
}

// wholeValue is the value of onlyFailure if all of a value matters.
const wholeValue = false

// followStep follows the conditions of a step and, if a resumed attempt may run the step, its arguments and results.
func (s *search) followStep(st *step) {
	stack := slices.Collect(st.Stack())
	inHandler := stack[len(stack)-1]
	s.input = Input{
		Step: s.nameOf(st), Call: position(inHandler), First: !st.followsCommit, Final: st.isFinal(),
		Decides: true, // the sources of the conditions decide whether the step runs
	}
	for _, call := range stack {
		s.followConditions(call)
		if inLoopOverMap(call) {
			s.add(Source{Kind: MapOrder, Text: "the order of a map"})
		}
	}
	if !st.mayResume() {
		return
	}
	s.input.Decides = false
	for _, call := range st.calls {
		// In the final step, a call that uses no outside state may only write the response, which may echo a header.
		mayOnlyRespond := st.isFinal() && !readsOutsideState(call)
		if hasEffect(call) && !mayOnlyRespond {
			s.followArguments(call)
		}
	}
	for _, f := range st.funcs {
		const firstResult = 0
		result := trace.Ref{Frame: f, Node: f.Find(lineage.Return, f.Key, firstResult)}
		s.follow(trace.Value{Ref: result}, wholeValue)
	}
}

// followArguments follows the arguments of a call, and the conditions under which it is made.
// It skips the receiver, which is a client or a pool, and the same on each attempt.
func (s *search) followArguments(call trace.Ref) {
	for i := firstArgument; i < len(call.Def().In); i++ {
		s.follow(trace.Value{Ref: call.In(i)}, wholeValue)
	}
	for caller := range call.Stack() {
		s.followConditions(caller)
	}
}

// followConditions follows the conditions that decide whether a node is reached.
func (s *search) followConditions(r trace.Ref) {
	for _, choice := range r.Frame.Choices(r.Node) {
		conditions := r.To(choice).Def().With
		s.followAll(r, conditions, wholeValue)
	}
}

// followAll follows some nodes of the frame of r.
func (s *search) followAll(r trace.Ref, nodes []int, onlyFailure bool) {
	for _, node := range nodes {
		s.follow(trace.Value{Ref: r.To(node)}, onlyFailure)
	}
}

// follow finds the sources of a value, of its index, and of the conditions that choose among its alternatives.
func (s *search) follow(v trace.Value, onlyFailure bool) {
	q := question{v.Key(), onlyFailure}
	if v.Frame == nil || s.seen[q] || len(s.seen) > maxValues {
		return
	}
	s.seen[q] = true
	if v.Def().Op == lineage.Element {
		index := v.Def().With // i in list[i]
		s.followAll(v.Ref, index, onlyFailure)
	}
	if s.isChosen(v) {
		s.followConditions(v.Ref)
	}
	origin, ends := s.Sources(v, func(from trace.Source) { s.follow(from.Value, onlyFailure) })
	if ends && !isSettled(origin) {
		s.followOrigin(origin, onlyFailure)
	}
}

// isChosen reports whether the branches that join in a node give a value different origins.
// The condition is then a source too, as c is for x in: if c { x = a } else { x = b }.
func (s *search) isChosen(v trace.Value) bool {
	n := v.Def()
	joins := slices.Contains([]lineage.Op{lineage.Either, lineage.Default, lineage.Return, lineage.Exit}, n.Op)
	if !joins || len(n.In) == 0 {
		return false
	}
	if v.Is(lineage.Return) { // the graph leaves out a zero result
		return true
	}
	firstBranch, otherBranches := n.In[0], n.In[1:]
	first := s.originsOf(v, firstBranch)
	differsFromFirst := func(in int) bool { return !slices.EqualFunc(first, s.originsOf(v, in), trace.Value.Same) }
	return slices.ContainsFunc(otherBranches, differsFromFirst)
}

// originsOf returns the origins that one input of a node gives the value v. It leaves out the calls that get
// the value's address but do not fill it.
func (s *search) originsOf(v trace.Value, input int) []trace.Value {
	origins := s.Origins(trace.Value{Ref: v.To(input), Path: v.Path})
	return slices.DeleteFunc(origins, func(o trace.Value) bool { return o.Def().Op == lineage.After && !s.isFilled(o) })
}

// followOrigin handles a value at which package trace stops. It records the value as a source, or follows the value's inputs.
func (s *search) followOrigin(v trace.Value, onlyFailure bool) {
	switch n := v.Def(); n.Op {
	case lineage.Param:
		s.add(inRequest(v))
	case lineage.Mix, lineage.Part, lineage.Update, lineage.Element:
		testsError := n.Text == lineage.Failure // err != nil
		s.followAll(v.Ref, n.In, onlyFailure || testsError)
	case lineage.Result:
		s.followResult(v, onlyFailure)
	case lineage.After:
		if s.isFilled(v) {
			s.followResult(v, onlyFailure)
		}
	}
}

// isFilled reports whether a library's call puts its output into an argument, as rows.Scan(&x) does.
// After is that argument after the call.
func (s *search) isFilled(after trace.Value) bool {
	call := after.Maker()
	operand := after.Def().Index
	if operand == receiverOperand { // the receiver, such as rows, is the input of the call and not its destination
		return false
	}
	if call.Def().Fills() {
		return true
	}
	isDestination := func(v trace.Value) bool {
		isModel := v.Is(lineage.Mix) && isCataloguedAs(call, catalog.Read) // db.First(&Order{ID: id})
		isUnset := v.Def().Op == lineage.Zero                              // var order Order; db.First(&order)
		return isModel || isUnset
	}
	before := trace.Value{Ref: after.In(0)} // the argument before the call
	return readsOutsideState(call) && slices.ContainsFunc(s.Origins(before), isDestination)
}

// followResult follows a value that a call without a body returns or fills.
func (s *search) followResult(v trace.Value, onlyFailure bool) {
	call := v.Maker()
	if part, ok := s.requestPart(call, v.Path); ok {
		s.follow(part, onlyFailure)
		return
	}
	if isTelemetry(call) { // a logger or a span is no input of a step
		return
	}
	if source := dropped(call); source.exists() {
		s.add(source)
		return
	}
	if !readsOutsideState(call) { // the result follows from the operands
		s.followAll(call, call.Def().In, onlyFailure)
		return
	}
	if onlyFailure { // a failed read is retried
		return
	}
	if s.isOutside(call) { // inside a step, the arguments of a read are followed with that step
		s.add(Source{Read, "a read outside any step (" + call.Def().Name() + ")", position(call)})
	}
}

// requestPart returns the part of its receiver that a call returns, if the call is an accessor of a request or of headers.
func (s *search) requestPart(call trace.Ref, path []trace.Step) (part trace.Value, ok bool) {
	receiver := trace.Value{Ref: call.In(receiverOperand)}
	key := call.Def().Key
	switch {
	case returnsRequest.MatchString(key):
		return trace.Value{Ref: receiver.Ref, Path: path}, true
	case returnsHeaders.MatchString(key):
		return trace.Value{Ref: receiver.Ref, Path: slices.Concat([]trace.Step{{Name: headerField}}, path)}, true
	case returnsHeader.MatchString(key):
		receiverIsHeaders := key == "net/http.Header.Get" || key == "net/http.Header.Values"
		if !receiverIsHeaders { // a router's context, as in c.GetHeader(name)
			receiver = receiver.Field(headerField)
		}
		if name, isConstant := s.constant(call.In(firstArgument)); isConstant {
			return receiver.Field(name), true
		}
		return receiver, true // an unknown name may select any header
	}
	return part, false
}

// add records a source, unless it is the zero Source or is known.
func (s *search) add(source Source) {
	known := slices.ContainsFunc(s.found, func(in Input) bool { return in.Source == source })
	if source.exists() && !known {
		s.input.Source = source
		s.found = append(s.found, s.input)
	}
}

func inLoopOverMap(call trace.Ref) bool {
	rangesOverMap := func(choice int) bool { return call.To(choice).Def().Text == lineage.MapKey }
	return slices.ContainsFunc(call.Frame.Choices(call.Node), rangesOverMap)
}
