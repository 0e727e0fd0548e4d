package reasons

import (
	"slices"

	"github.com/evctl/evctl/compat/internal/reasonbudget"
	"github.com/evctl/evctl/compat/jsonschema/compile"
	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// report adds a reason. An enumeration is one reason for each value that the
// writer lists and the reader does not; a closed object, one for each property
// that the writer declares; as far as they can be listed.
func (w *walker) report(part *compile.Part, at position, claim logic.Lit, witness *value.Value) {
	if w.More = len(w.Reasons) >= w.Limit; w.More {
		return
	}
	w.reported[use{part, at.exit}] = true
	whole := at.reason(part, claim, witness)
	var cases []candidate
	switch {
	case part.Keyword == "enum" || part.Keyword == "const":
		for _, v := range w.listed(part, at) {
			cases = append(cases, candidate{&whole, &at, v, ""})
		}
	case part.Keyword == "false" && len(at.path) > 0 && many(at.path[len(at.path)-1]):
		last := len(at.path) - 1
		for _, name := range whole.Writer(w.Text, last).Declared(at.path[last].Region) {
			cases = append(cases, candidate{&whole, &at, nil, name})
		}
	}
	if first := slices.IndexFunc(cases, w.reportCandidate); first >= 0 {
		w.later = append(w.later, cases[first+1:]...)
	} else {
		w.add(whole)
	}
}

func (w *walker) add(r Reason) {
	if w.Reasons = append(w.Reasons, r); len(w.Reasons)%reasonbudget.Batch == 0 && !w.Search.Ended() {
		w.Search.Refill(reasonbudget.Steps)
	}
}

// A candidate is one value, or else one name, that a broken statement may refuse.
type candidate struct {
	of    *Reason
	at    *position
	value *value.Value
	name  string
}

func (at position) reason(part *compile.Part, claim logic.Lit, witness *value.Value) Reason {
	return Reason{Part: part, Trail: at.trail, Path: at.path, Witness: witness, Claim: claim, use: use{part, at.exit}, site: at.site, in: at.in}
}

// many reports whether a step leads to members of several names.
func many(s compile.Step) bool {
	if s.Region == nil {
		return false
	}
	_, single := s.Region.Single()
	return !single
}

// reportCandidate reports whether an event has the candidate, and adds that reason if there is room.
func (w *walker) reportCandidate(c candidate) bool {
	reason, at := *c.of, *c.at
	if reason.Value, reason.Name = c.value, c.name; c.value != nil {
		reason.Claim = w.claim(w.Table.Enum([]*value.Value{c.value}).Not(), at)
	} else {
		at.path = slices.Clone(at.path)
		at.path[len(at.path)-1].Region = w.Table.Name(c.name)
		reason.Claim = w.wrap(logic.False, at)
	}
	if reason.Witness = w.ask(at, reason.Claim).Value; reason.Witness == nil {
		return false
	}
	if w.More = len(w.Reasons) >= w.Limit; !w.More {
		w.add(reason)
	}
	return true
}

// listed returns the values that the writer's enumerations mention and the
// reader's statement does not, each once.
func (w *walker) listed(part *compile.Part, at position) []*value.Value {
	writer, path := w.Writer, at.path
	if at.in != nil && at.in.says != logic.True {
		writer, path = at.in.says, path[len(at.in.of.Path):]
	} else if w.Lens != nil {
		writer = w.Lens.Writer()
	}
	var list []*value.Value
	for _, v := range enumerated(w.Table, writer, path) {
		if w.Table.Eval(part.Lit, v) == logic.No {
			list = append(list, v)
		}
	}
	return list
}
