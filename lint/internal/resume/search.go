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

// A question asks for the sources of a value.
type question struct {
	trace.Key
	use usage
}

// A usage says how a step depends on a value. Each usage counts more origins as sources than the one before.
type usage int

const (
	asFailure  usage = iota // only in a test such as err != nil; a read is no source, because a failed read is retried
	asValue                 // the sources of source.go count
	asInput                 // also, each number or time in the value is an amount
	asAmount                // an amount is computed from the value, so each unknown origin counts (amount.go)
	asSelector              // the value chooses among amounts, so the clock counts even within a step
)

// followStep follows the conditions of a step and, if a resumed attempt may run the step, its arguments and results.
func (s *search) followStep(st *step) {
	stack := slices.Collect(st.Stack())
	inHandler := stack[len(stack)-1]
	s.input = Input{
		Step: s.nameOf(st), Call: position(inHandler), First: !st.followsCommit, Final: st.isFinal(),
		Decides: true, // the sources of the conditions decide whether the step runs
	}
	for _, call := range stack {
		s.followConditions(call, asInput)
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
		s.follow(trace.Value{Ref: result}, asValue) // an amount in the result is stored
	}
}

// followArguments follows the arguments of a call, and the conditions under which it is made.
// It skips the receiver, which is a client or a pool, and the same on each attempt.
func (s *search) followArguments(call trace.Ref) {
	for i := firstArgument; i < len(call.Def().In); i++ {
		s.follow(trace.Value{Ref: call.In(i)}, asInput)
	}
	for caller := range call.Stack() {
		s.followConditions(caller, asValue) // a limit on retries is no amount
	}
}

// followConditions follows the conditions that decide whether a node is reached.
func (s *search) followConditions(r trace.Ref, use usage) {
	for _, choice := range r.Frame.Choices(r.Node) {
		conditions := r.To(choice).Def().With
		s.followAll(r, conditions, use)
	}
}

// followAll follows some nodes of the frame of r.
func (s *search) followAll(r trace.Ref, nodes []int, use usage) {
	for _, node := range nodes {
		s.follow(trace.Value{Ref: r.To(node)}, use)
	}
}

// follow finds the sources of a value, of its index, and of the conditions that choose among its alternatives.
func (s *search) follow(v trace.Value, use usage) {
	if use == asInput && isAmount(v) {
		use = asAmount
	}
	q := question{Key: v.Key(), use: use}
	if v.Frame == nil || s.seen[q] || len(s.seen) > maxValues {
		return
	}
	s.seen[q] = true
	if v.Def().Op == lineage.Element {
		index := v.Def().With // i in list[i]
		s.followAll(v.Ref, index, use)
	}
	if s.isChosen(v) {
		switch {
		case use >= asAmount:
			s.followConditions(v.Ref, asSelector)
		case s.input.Decides:
			s.followConditions(v.Ref, asInput)
		default:
			s.followConditions(v.Ref, asValue)
		}
	}
	origin, ends := s.Sources(v, func(from trace.Source) { s.follow(from.Value, use) })
	if ends && use >= asAmount {
		if origin.Open && v.Def().Op == lineage.Result { // the callee is not known
			origin = v
		}
		if source := s.unknownOrigin(origin); source.exists() {
			s.add(source)
			use = asValue
		}
	}
	if ends && !isSettled(origin) {
		s.followOrigin(origin, use)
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
func (s *search) followOrigin(v trace.Value, use usage) {
	switch n := v.Def(); n.Op {
	case lineage.Param:
		s.add(inRequest(v))
	case lineage.Mix, lineage.Part, lineage.Update, lineage.Element:
		if n.Text == lineage.Failure { // err != nil
			use = asFailure
		}
		s.followAll(v.Ref, n.In, use)
	case lineage.Result:
		s.followResult(v, use)
	case lineage.After:
		if s.isFilled(v) {
			s.followResult(v, use)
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
func (s *search) followResult(v trace.Value, use usage) {
	call := v.Maker()
	if part, ok := s.requestPart(call, v.Path); ok {
		s.follow(part, use)
		return
	}
	if isTelemetry(call) { // a logger or a span is no input of a step
		return
	}
	if source := dropped(call); source.exists() {
		s.add(source)
		return
	}
	if !readsOutsideState(call) {
		if use >= asInput {
			use = s.checkResult(v, use)
		}
		s.followAll(call, call.Def().In, use)
		return
	}
	if use == asFailure { // a failed read is retried
		return
	}
	isReadAtStart := use >= asAmount && !s.made[call.Def()]
	if s.isOutside(call) || isReadAtStart { // inside a step, the arguments of a read are followed with that step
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
