package payloads

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/lint/rules"
)

// CheckReads adds a finding for each decoded field that a contract omits. Owners are the
// contracts that may be the consumer's; with several, an omission is undecided.
func (r *Result) CheckReads(owners []*service.Contract) {
	for _, read := range r.Reads {
		for _, c := range owners {
			at, listed := r.omission(c, read)
			field, what, key := place{path: read.Path, position: read.position}, read.Path+" of "+read.Event, "reads"
			if !listed {
				event := r.types.Type(read.Event)
				field, what, key = place{path: event}, event, "events"
			}
			switch {
			case at == evctl.Position{}:
			case len(owners) > 1:
				r.undecided(field, fmt.Sprintf("the code decodes %s, which %s omits, and several contracts may be this service's", what, c.File),
					"move each contract into the folder of its service's code")
			default:
				f := r.add(rules.ReadNotDeclared, field, "read", fmt.Sprintf("%s decodes %s, which the %s of its contract omit", c.Metadata.Name, what, key),
					fmt.Sprintf("add %s to %s in %s", field.path, key, c.File))
				f.Related = append(f.Related, evctl.Related{Position: at, Message: "the declared " + key})
			}
		}
	}
}

// omission returns where a contract lists the reads of an event without a field, or else where it lists
// the events of all its topics without the event, or else nothing.
func (r *Result) omission(c *service.Contract, read Read) (at evctl.Position, listed bool) {
	complete := len(c.Spec.Consumes) > 0
	for i, s := range c.Spec.Consumes {
		complete = complete && len(s.Events) > 0
		subjects := r.types.Subjects(slices.Collect(maps.Keys(s.Events)))
		if !slices.Contains(subjects, read.Event) {
			continue
		}
		if len(s.Reads) == 0 || slices.ContainsFunc(s.Reads, func(declared string) bool { return overlap(declared, read.Path) }) {
			return evctl.Position{}, true
		}
		at, listed = c.Position("spec", "consumes", i, "reads"), true
	}
	if complete && !listed {
		at = c.Position("spec", "consumes")
	}
	return at, listed
}

// overlap reports whether one field is at or below the other.
func overlap(a, b string) bool {
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	n := min(len(x), len(y))
	return slices.EqualFunc(x[:n], y[:n], func(s, t string) bool { return s == t || s == "*" || t == "*" })
}
