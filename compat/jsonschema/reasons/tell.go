package reasons

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/search"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// tell adds a reason. An enumeration is one reason for each value that the
// writer lists and the reader does not; a closed object, one for each property
// that the writer declares; as far as they can be listed.
func (w *walker) tell(part *compile.Part, at position, claim logic.Lit, witness *value.Value) {
	if w.More = len(w.Reasons) >= w.Limit; w.More {
		return
	}
	w.told[use{part, at.exit}] = true
	whole := at.reason(part, claim, witness)
	n := len(w.Reasons)
	switch {
	case part.Keyword == "enum" || part.Keyword == "const":
		for _, v := range w.listed(part, at) {
			reason := whole
			reason.Value = v
			w.tellOne(reason, at, w.claim(w.Table.Enum([]*value.Value{v}).Not(), at))
		}
	case part.Keyword == "false" && len(at.path) > 0 && many(at.path[len(at.path)-1]):
		w.tellNames(whole, at)
	}
	if len(w.Reasons) == n {
		w.Reasons = append(w.Reasons, whole)
	}
}

func (at position) reason(part *compile.Part, claim logic.Lit, witness *value.Value) Reason {
	return Reason{Part: part, Trail: at.trail, Path: at.path, Witness: witness, Claim: claim, site: at.site, in: at.in}
}

// many reports whether a step leads to members of several names.
func many(s compile.Step) bool {
	if s.Region == nil {
		return false
	}
	_, single := s.Region.Single()
	return !single
}

// tellOne adds the reason if an event breaks the claim.
func (w *walker) tellOne(reason Reason, at position, claim logic.Lit) {
	if len(w.Reasons) >= w.Limit {
		w.More = true
		return
	}
	if answer := w.ask(at, claim); answer.Status == search.Found {
		reason.Witness, reason.Claim = answer.Value, claim
		w.Reasons = append(w.Reasons, reason)
	}
}

func (w *walker) tellNames(reason Reason, at position) {
	last := len(at.path) - 1
	at.path = slices.Clone(at.path)
	for _, name := range reason.Writer(w.Text, last).Declared(at.path[last].Region) {
		reason.Name, at.path[last].Region = name, w.Table.Name(name)
		w.tellOne(reason, at, w.wrap(logic.False, at))
	}
}

// listed returns the values that the writer's enumerations mention and the
// reader's statement does not, each once.
func (w *walker) listed(part *compile.Part, at position) []*value.Value {
	writer := w.Writer
	if w.Lens != nil {
		writer = w.Lens.Writer()
	}
	var list []*value.Value
	for _, v := range enumerated(w.Table, writer, at.path) {
		if w.Table.Eval(part.Lit, v) == logic.No {
			list = append(list, v)
		}
	}
	return list
}
