package link

import (
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// A textFinder traces a string value back to the constants that it may hold or be made of,
// such as SQL statements or scripts. For all its methods, an empty result means that the text is unknown.
type textFinder struct {
	graph   *callGraph
	accepts func(text string) bool // selects the whole texts, such as statements; a rejected constant is a fragment
	partial bool                   // a path with an unknown text does not discard the texts of the other paths
}

// maxTextDepth bounds the calls and variables that are followed to a text.
const maxTextDepth = 6

// find returns the texts of a value of the function in. Unless the finder is partial,
// it returns nil if the text is unknown on some path.
func (f textFinder) find(v effects.Value, in *Func) []string { return f.findAtDepth(v, in, 0) }

// findAtDepth is find for a search that has already followed depth calls and variables.
func (f textFinder) findAtDepth(v effects.Value, in *Func, depth int) []string {
	v, in = f.graph.inOwner(v, in)
	if in == nil || depth > maxTextDepth {
		return nil
	}
	switch call := in.definingCall(v); {
	case v.Kind == effects.Const && f.accepts(v.Text):
		return []string{v.Text}
	case isStored(v):
		return f.storedIn(v.Text)
	case v.Kind == effects.Param:
		return f.passedTo(in, v.Index, depth)
	case call != nil:
		return f.returnedBy(call, depth)
	}
	return f.inParts(v, in, depth)
}

// storedIn returns the texts that flow into a slot.
func (f textFinder) storedIn(slot string) []string {
	var texts []string
	slots := &f.graph.slots
	for _, source := range slots.sources(valueflow.Texts(slot)).slots {
		for _, flow := range slots.flowsInto[source] {
			stored := flow.Into.Args // a flow of a text holds the constant as its first argument
			if len(stored) > 0 && f.accepts(stored[0]) {
				texts = append(texts, stored[0])
			}
		}
	}
	return texts
}

// passedTo returns the texts that the callers pass for a parameter.
func (f textFinder) passedTo(callee *Func, index, depth int) []string {
	var texts []string
	for _, s := range f.graph.callers[callee] {
		var passed []string
		if index < len(s.Args) {
			passed = f.findAtDepth(s.Args[index], s.In, depth+1)
		}
		if len(passed) == 0 && !f.partial {
			return nil // one caller passes an unknown text
		}
		texts = append(texts, passed...)
	}
	return texts
}

// returnedBy returns the texts that a call builds, prepares or returns.
func (f textFinder) returnedBy(call *Site, depth int) []string {
	if call.Has(catalog.SQLText) {
		return []string{call.Notes[noteStatement]}
	}
	prepared := call.Roles[catalog.SQL] // as in db.Prepare(text); a call without this role adds no text here
	texts := f.findAtDepth(prepared, call.In, depth+1)
	for _, t := range call.Targets {
		texts = append(texts, f.storedIn(valueflow.Result(t.Key))...)
		for _, result := range t.Returns {
			returned := f.findAtDepth(result, t.Func, depth+1)
			if len(returned) == 0 && !f.partial {
				return nil // one return has an unknown text
			}
			texts = append(texts, returned...)
		}
	}
	return texts
}

// inParts returns the texts among the parts of a value.
func (f textFinder) inParts(v effects.Value, in *Func, depth int) []string {
	var texts []string
	for _, part := range v.Parts {
		found := f.findAtDepth(part, in, depth+1)
		if len(found) == 0 && isBranchMerge(v) && !f.partial {
			return nil // one branch has an unknown text
		}
		texts = append(texts, found...)
	}
	return texts
}
