package resolve

import (
	"maps"
	"slices"
	"strings"

	"github.com/evctl/evctl"
)

// A Pin is an entry of references in subject.yaml: SUBJECT@VERSION for the Avro types
// that the version declares, or NAME=SUBJECT@VERSION for an import, a $ref or a type.
type Pin struct {
	name string
	evctl.SchemaRef
}

// UnmarshalText parses an entry.
func (p *Pin) UnmarshalText(text []byte) (err error) {
	ref := string(text)
	if at := strings.LastIndexByte(ref, '='); at >= 0 {
		p.name, ref = ref[:at], ref[at+1:]
	}
	p.SchemaRef, err = evctl.ParseSchemaRef(ref)
	return err
}

// Pins are the references of a subject.yaml, by version.
type Pins map[int][]Pin

// of returns the pins of a version, then the named pins of earlier versions, newest
// first: a name keeps its meaning until a later version gives it another.
func (all Pins) of(version int) []Pin {
	var pins []Pin
	for _, n := range slices.Backward(slices.Sorted(maps.Keys(all))) {
		for _, p := range all[n] {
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
	pins := c.scope.Pins.of(c.schema.Version)
	if s, ok := c.resolver.Catalog.Subject(from.Subject); ok && from != c.schema {
		pins = append(pins, s.Pins.of(from.Version)...)
	}
	for _, p := range pins {
		if p.name != "" && slices.Contains(names, p.name) {
			target, err := c.bySchemaRef(p.String())
			if target != nil {
				c.Consulted[target.File] = true
			}
			return target, err
		}
	}
	return nil, nil
}
