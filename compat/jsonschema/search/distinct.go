package search

import (
	"slices"

	"github.com/evctl/evctl/compat/jsonschema/logic"
	"github.com/evctl/evctl/compat/jsonschema/value"
)

// Bounds on the different values of one state.
const (
	fewDistinct = 8 // so many are searched for, each the smallest that is left
	maxMisses   = 3 // variants in a row that do not serve, or are known
)

// distinct lists n different values of a state, none of them among except. The
// outcome is Found; or Empty if those listed are all there are; or a doubt, of
// the count given if they are too many.
//
// A search for one more value takes time in the number of those before it, so
// variants of each value found are tried first.
func (f *frame) distinct(state []sourced, except []*value.Value, n int, count logic.Lit) ([]*value.Value, outcome) {
	c := collection{frame: f, state: state, values: slices.Clone(except), missing: n, known: map[string]bool{}}
	for _, v := range except {
		c.known[v.Key()] = true
	}
	for c.missing > 0 {
		if c.full() {
			return nil, large(count)
		}
		if !f.spend(len(c.values) / 8) {
			return nil, f.exhausted()
		}
		out := f.inner(append(slices.Clip(state), sourced{lit: f.table.Enum(c.values).Not()}))
		if out.status != Found {
			out.core = all
			return c.values[len(except):], out
		}
		if c.add(out.value); n > fewDistinct {
			for _, vary := range value.Variations(out.value) {
				c.guess(vary)
			}
		}
	}
	return c.values[len(except):], outcome{status: Found}
}

// A collection is the values of a state so far.
type collection struct {
	*frame
	state   []sourced
	values  []*value.Value
	known   map[string]bool // by key
	missing int
	size    int // bytes
}

func (c *collection) add(v *value.Value) {
	c.values, c.known[v.Key()] = append(c.values, v), true
	c.missing--
	c.size += len(v.Key())
}

// full reports whether to give up. Of more values than are made it looks for some:
// they may be all there are.
func (c *collection) full() bool {
	return len(c.values) > maxFill && len(c.values)+c.missing > maxAlike || c.size > maxValue
}

// guess adds variants as long as they serve.
func (c *collection) guess(vary value.Variation) {
	for i, served := 1, 0; i-served <= maxMisses && c.missing > 0 && !c.full() && c.spend(0); i++ {
		v := vary(i)
		c.work += lookAt/4 + len(v.Key())
		if !c.known[v.Key()] && !slices.ContainsFunc(c.state, func(s sourced) bool { return c.eval(s.lit, v) != logic.Yes }) {
			c.add(v)
			served = i
		}
	}
}
