package payloads

import (
	"fmt"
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
			at := omission(c, read)
			field := place{path: read.Path, position: read.position}
			switch {
			case at == evctl.Position{}:
			case len(owners) > 1:
				r.undecided(field, fmt.Sprintf("the code decodes %s of %s, which %s omits, and several contracts may be this service's", read.Path, read.Event, c.File),
					"move each contract into the folder of its service's code")
			default:
				f := r.add(rules.ReadNotDeclared, field, "read", fmt.Sprintf("%s decodes %s of %s, which the reads of its contract omit", c.Metadata.Name, read.Path, read.Event),
					fmt.Sprintf("add %s to reads in %s", read.Path, c.File))
				f.Related = append(f.Related, evctl.Related{Position: at, Message: "the declared reads"})
			}
		}
	}
}

// omission returns where a contract lists the reads of an event without a field, or nothing.
func omission(c *service.Contract, read Read) (at evctl.Position) {
	for i, s := range c.Spec.Consumes {
		if _, consumes := s.Events[read.Event]; !consumes {
			continue
		}
		if len(s.Reads) == 0 || slices.ContainsFunc(s.Reads, func(declared string) bool { return overlap(declared, read.Path) }) {
			return evctl.Position{}
		}
		at = c.Position("spec", "consumes", i, "reads")
	}
	return at
}

// overlap reports whether one field is at or below the other.
func overlap(a, b string) bool {
	x, y := strings.Split(a, "/"), strings.Split(b, "/")
	n := min(len(x), len(y))
	return slices.EqualFunc(x[:n], y[:n], func(s, t string) bool { return s == t || s == "*" || t == "*" })
}
