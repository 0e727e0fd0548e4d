package dir

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A pin is an entry of references in subject.yaml: SUBJECT@VERSION for the Avro types
// that the version declares, or NAME=SUBJECT@VERSION for an import, a $ref or a type.
type pin struct {
	name string
	evctl.SchemaRef
}

func (p *pin) UnmarshalText(text []byte) (err error) {
	ref := string(text)
	if at := strings.LastIndexByte(ref, '='); at >= 0 {
		p.name, ref = ref[:at], ref[at+1:]
	}
	p.SchemaRef, err = evctl.ParseSchemaRef(ref)
	return err
}

// pinsOf returns the pins of a version, then the named pins of earlier versions, newest
// first: a name keeps its meaning until a later version gives it another.
func (s *subject) pinsOf(version int) []pin {
	var pins []pin
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(s.pins))) {
		for _, p := range s.pins[n] {
			if n == version || n < version && p.name != "" {
				pins = append(pins, p)
			}
		}
	}
	return pins
}

// pinned returns the version that a reference in from means by one of its names, or nil.
// The pins of the closure's schema come before those of from.
func (c *closure) pinned(from *evctl.Schema, names ...string) (*evctl.Schema, error) {
	pins := c.subject.pinsOf(c.schema.Version)
	if s := c.registry.subjects[from.Subject]; s != nil && from != c.schema {
		pins = append(pins, s.pinsOf(from.Version)...)
	}
	for _, p := range pins {
		if p.name != "" && slices.Contains(names, p.name) {
			target, err := c.bySchemaRef(p.String())
			if target != nil {
				c.consulted[target.File] = true
			}
			return target, err
		}
	}
	return nil, nil
}
