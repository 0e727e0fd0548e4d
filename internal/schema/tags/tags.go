// Package tags defines how a constant tells the branches of a JSON Schema apart under
// the lenient policy. The compatibility engine and the validators both apply it.
//
// A tag is a member of an object for which the schema lists values that exclude each
// other, or that a condition tests. Each listed value is a case; so are any other value
// and the member's absence. In each case, a subschema whose result the tag decides adds
// no known names: see [State]. If the tag refutes the whole schema, nothing is left out.
//
// Call [Candidates.Add] for each list of values, then [Candidates.Choose].
//
// Tag values are strings, numbers, booleans or null, and may stand behind $ref and allOf. If
// several members could be the tag, the member with the most different lists of values comes first.
package tags

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// Max is the number of tags of one object. The second is chosen among the subschemas
// that the first leaves.
const Max = 2

// maxValues bounds the values of the first and of the second tag: cases multiply.
func maxValues(used int) int { return [Max]int{500, 16}[used] }

// Candidates collects the lists of values of an object's members. The zero value is empty.
type Candidates struct{ members map[string]*candidate }

type candidate struct {
	name     string
	lists    map[string]bool
	values   map[string]int // the number of lists that have each
	excluded bool           // some subschema holds for all but the listed values
}

// Add notes that a subschema allows only these values of a member, or all others if
// excluded is set. Keys are sorted, and equal for equal values.
func (c *Candidates) Add(name string, keys []string, excluded bool) {
	if len(keys) == 0 {
		return
	}
	m := c.members[name]
	if m == nil {
		if c.members == nil {
			c.members = map[string]*candidate{}
		}
		m = &candidate{name: name, lists: map[string]bool{}, values: map[string]int{}}
		c.members[name] = m
	}
	m.excluded = m.excluded || excluded
	if list := strings.Join(keys, "\x00"); !m.lists[list] {
		m.lists[list] = true
		for _, key := range keys {
			m.values[key]++
		}
	}
}

// discriminates reports whether no value satisfies all subschemas.
func (m *candidate) discriminates() bool {
	return m.excluded || !slices.Contains(slices.Collect(maps.Values(m.values)), len(m.lists))
}

// Choose returns the tag of an object that has used some already, and the sorted keys of
// its values: the member with the most lists, then the fewest values, then the first name.
// There are no keys if no member is a tag.
func (c *Candidates) Choose(used int) (name string, keys []string) {
	fit := slices.DeleteFunc(slices.Collect(maps.Values(c.members)), func(m *candidate) bool {
		return len(m.values) > maxValues(used) || !m.discriminates()
	})
	if len(fit) == 0 {
		return "", nil
	}
	best := slices.MinFunc(fit, func(a, b *candidate) int {
		return cmp.Or(len(b.lists)-len(a.lists), len(a.values)-len(b.values), strings.Compare(a.name, b.name))
	})
	return best.name, slices.Sorted(maps.Keys(best.values))
}
