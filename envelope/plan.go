package envelope

import (
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/program"
)

// A Plan describes how the payloads of a schema are validated in one role.
type Plan struct {
	Schema evctl.SchemaRef
	Half   string // writer or reader
	// Left lists the parts of the schema that are not compiled. A general-purpose
	// validator checks those values, with the same result but more slowly.
	Left []program.Step
	// Err is set if the schema could not be compiled.
	Err error
}

// PlansOf describes how a Validator with these options validates payloads of the
// schema.
func PlansOf(schema *evctl.Schema, options Options) []Plan {
	plans := []Plan{{Schema: schema.SchemaRef, Half: "writer"}, {Schema: schema.SchemaRef, Half: "reader"}}
	c := compile(schema, options.semantics(schema.Subject))
	for i, p := range []*program.Program{c.writes, c.reads} {
		switch {
		case c.err != nil:
			plans[i].Err = fmt.Errorf("not compiled: %w", c.err)
		case p != nil:
			plans[i].Left = p.Plan()
		}
	}
	return plans
}
