package link

import (
	"strings"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// A slotGraph holds the flow of functions, channels and SQL texts between slots.
// A slot is a field, a package variable, a parameter or a result; see package valueflow.
type slotGraph struct {
	flowsInto  map[string][]effects.Flow // the flows into each slot
	aliases    map[string][]string       // the slots that flow into each slot through interface calls; see aliasMethod
	taskParams map[string]bool           // the parameters whose function is queued as a task
	receivers  map[string][]receiver     // the sites that receive from the channel in each slot
	cache      map[string]*slotSources
}

// slotSources holds everything that flows into one slot, directly or through other slots.
type slotSources struct {
	slots []string       // the slot itself comes first
	funcs []effects.Flow // the flows that store a function in one of the slots
}

// A receiver is a site that takes a value from a channel.
type receiver struct {
	funcKey string
	site    int
}

func newSlotGraph(decls *declarations) slotGraph {
	g := slotGraph{
		flowsInto:  decls.flowsInto,
		aliases:    map[string][]string{},
		taskParams: map[string]bool{},
		receivers:  map[string][]receiver{},
		cache:      map[string]*slotSources{},
	}
	for _, name := range sortedKeys(decls.types) {
		t := decls.types[name]
		for _, m := range t.Methods {
			if f := decls.funcs[m.Func]; f != nil && !t.Double { // Double marks a mock, a fake or a stub
				g.aliasMethod(f, m.Sig)
			}
		}
	}
	for _, slot := range g.sources(valueflow.Tasks).slots {
		g.taskParams[slot] = valueflow.IsParam(slot) // the other sources of tasks get the entry false
	}
	for _, key := range sortedKeys(decls.funcs) {
		g.addReceivers(decls.funcs[key])
	}
	return g
}

// aliasMethod connects a method to the interface calls of its signature. The arguments of such
// a call flow into the method's parameters, and the method's result flows into the call's result.
func (g *slotGraph) aliasMethod(method *effects.Func, signature string) {
	for i := range method.Params {
		argument := valueflow.Param(signature, i)
		if g.flowsInto[argument] != nil {
			g.aliases[valueflow.Param(method.Key, i)] = []string{argument}
		}
	}
	returned := valueflow.Result(method.Key)
	if g.flowsInto[returned] != nil {
		result := valueflow.Result(signature)
		g.aliases[result] = append(g.aliases[result], returned)
	}
}

// addReceivers indexes the sites of a function that receive from a channel.
func (g *slotGraph) addReceivers(f *effects.Func) {
	for i := range f.Sites {
		for _, slot := range g.channelSources(f.Sites[i].Notes[note.Receives]) {
			g.receivers[slot] = append(g.receivers[slot], receiver{f.Key, i})
		}
	}
}

// channelSources returns the slots that a channel may come from, given a note with one slot in each line.
// Two sites may use the same channel if they share a source.
func (g *slotGraph) channelSources(lines string) []string {
	var slots []string
	for line := range strings.Lines(lines) {
		slot := strings.TrimSuffix(line, "\n")
		slots = append(slots, g.sources(slot).slots...)
	}
	return slots
}

// hasSources reports whether anything flows into a slot.
func (g *slotGraph) hasSources(slot string) bool {
	return len(g.flowsInto[slot]) > 0 || len(g.aliases[slot]) > 0
}

// sources returns the transitive sources of a slot, in breadth-first order.
func (g *slotGraph) sources(slot string) *slotSources {
	if cached := g.cache[slot]; cached != nil {
		return cached
	}
	found := &slotSources{}
	seen := map[string]bool{}
	enqueue := func(source string) {
		if !seen[source] {
			seen[source] = true
			found.slots = append(found.slots, source)
		}
	}
	enqueue(slot)
	for i := 0; i < len(found.slots); i++ { // the list grows
		for _, alias := range g.aliases[found.slots[i]] {
			enqueue(alias)
		}
		for _, flow := range g.flowsInto[found.slots[i]] {
			if storesFunc := flow.Func != ""; storesFunc {
				found.funcs = append(found.funcs, flow)
			} else if fromOtherSlot := flow.From != nil; fromOtherSlot {
				enqueue(flow.From.Name)
			}
		}
	}
	g.cache[slot] = found
	return found
}

// queueingSources returns the parameters and results that reach a slot through a parameter that queues tasks.
//
//	func (t *Tx) AfterCommit(f func()) { t.hooks = append(t.hooks, f) } // f is such a parameter for the slot hooks
func (g *slotGraph) queueingSources(slot string) map[string]bool {
	queueing := map[string]bool{}
	for _, param := range g.sources(slot).slots {
		isCovered := queueing[param] // as a source of an earlier parameter, whose sources include this one's
		if !g.taskParams[param] || isCovered {
			continue
		}
		for _, source := range g.sources(param).slots {
			queueing[source] = isParamOrResult(source)
		}
	}
	return queueing
}

func isParamOrResult(slot string) bool {
	resultSuffix := valueflow.Result("") // the slot of a result is the function's key with this suffix
	return valueflow.IsParam(slot) || strings.HasSuffix(slot, resultSuffix)
}
