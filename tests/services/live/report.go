package live

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// A Fault is a kind of violation.
type Fault string

// The faults.
const (
	Lost       Fault = "lost"                   // something committed or acknowledged has no consequence
	Ghost      Fault = "ghosts"                 // an event or effect has no cause
	Double     Fault = "double effects"         // one cause has several effects
	Mismatch   Fault = "mismatches"             // an effect has other values than its cause; also any wrong total in billing
	Gap        Fault = "gaps"                   // an aggregate lacks a version
	Unbalanced Fault = "unbalanced sums"        // the ledger does not sum to zero, or a balance is not the sum of its entries
	Stuck      Fault = "stuck or dead-lettered" // work is unfinished after the drain
	HeldUp     Fault = "held up by the sick"    // a healthy aggregate waits for one that fails
	Invalid    Fault = "findings of evctl validate"
)

// A Report is the result of a check.
type Report struct {
	Counts     []string // lines about what was checked
	Duplicates int      // records that repeat an earlier event of their topic
	Faults     map[Fault][]string
}

func (r *Report) add(fault Fault, format string, args ...any) {
	r.Faults[fault] = append(r.Faults[fault], fmt.Sprintf(format, args...))
}

// String lists the counts, then each kind of fault with up to five examples.
func (r *Report) String() string {
	var b strings.Builder
	for _, line := range r.Counts {
		fmt.Fprintln(&b, line)
	}
	fmt.Fprintln(&b)
	for _, fault := range []Fault{Lost, Ghost, Double, Mismatch, Gap, Unbalanced, Stuck, HeldUp, Invalid} {
		found := r.Faults[fault]
		fmt.Fprintf(&b, "%5d %s\n", len(found), fault)
		for _, example := range found[:min(len(found), 5)] {
			fmt.Fprintf(&b, "        %s\n", example)
		}
	}
	return b.String()
}

// Err returns an error if the report has a fault.
func (r *Report) Err() error {
	if len(r.Faults) > 0 {
		return fmt.Errorf("the check failed: %q", slices.Sorted(maps.Keys(r.Faults)))
	}
	return nil
}

// A fact is one request, row, charge or event. Key is what its cause and its effect have in common.
type fact struct{ Key, Value string }

// newFact joins the values with spaces, as concat_ws does in the queries.
func newFact(key string, values ...any) fact {
	return fact{key, strings.TrimSuffix(fmt.Sprintln(values...), "\n")}
}

// compare requires exactly one effect for each cause, with the same value, and no other effect.
func (r *Report) compare(what string, causes, effects []fact) {
	values, caused := map[string][]string{}, map[string]bool{}
	for _, e := range effects {
		values[e.Key] = append(values[e.Key], e.Value)
	}
	for _, c := range causes {
		caused[c.Key] = true
		switch found := values[c.Key]; {
		case len(found) == 0:
			r.add(Lost, "%s %s", what, c.Key)
		case len(found) > 1:
			r.add(Double, "%s %s: %d times", what, c.Key, len(found))
		case found[0] != c.Value:
			r.add(Mismatch, "%s %s: got %q, want %q", what, c.Key, found[0], c.Value)
		}
	}
	for _, e := range effects {
		if !caused[e.Key] {
			r.add(Ghost, "%s %s", what, e.Key)
		}
	}
}
