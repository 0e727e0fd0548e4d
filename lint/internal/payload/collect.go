// Package payload finds the Go types that become the payloads of events, and the types that payloads
// are decoded into.
//
// The analysis starts at each node that fills an envelope, publishes a message, inserts into an outbox
// or decodes bytes. Package trace follows the operands of that node back to their origins. An origin
// may be an open parameter, whose value depends on the caller. A query then returns that parameter
// as pending, and is repeated for each caller. So each call of this helper gets a payload of its own:
//
//	func send(topic string, event any) { body, _ := json.Marshal(event); conn.Publish(topic, body) }
//
// The code reads the data-flow graphs of package lineage. Their main terms:
//
//   - A Box node converts a value to an interface, and so knows the dynamic type. A Part node sets a field,
//     an Update node is the struct after an assignment, and an After node is an operand after a call.
//   - The Maker of a value is the call that returned or changed the value.
//   - A role is the label that package gotype gives to a call or a field, such as "decodes" or "body".
//   - A shape describes the JSON form of a Go type. Shapes refer to each other by their index in a list.
//   - The zero Ref means that there is no such node, or no single one (see isNode).
package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// A collector gathers the payloads of one program.
type collector struct {
	trace.Walk
	*shapeTables

	declared []codefacts.Payload // the payloads that //evctl:event directives name
	found    []codefacts.Payload // the payloads that the analysis has found in the code

	// overridesVersion is set if a function sets the version of an envelope that another function has built.
	overridesVersion bool
	// outboxTables holds the tables whose inserts are recorded as payloads.
	outboxTables map[string]bool
	// publishedBodies holds the bodies that reach a publish call.
	publishedBodies map[bodyKey]bool
	// reachesDecoder marks the nodes whose bytes are known to be decoded. Such a node either reads
	// a body, as msg.Value does, or decodes a custom envelope whose payload a second call decodes.
	reachesDecoder map[nodeKey]bool
	// rawEnvelopes holds the custom envelopes with a raw payload, by the call that decodes the envelope.
	rawEnvelopes map[nodeKey][]codefacts.Payload
}

// A nodeKey identifies a node regardless of its call stack.
type nodeKey struct {
	declaration *trace.Declaration
	node        int
}

func keyOf(r trace.Ref) nodeKey {
	if !isNode(r) {
		return nodeKey{}
	}
	return nodeKey{r.Frame.Declaration, r.Node}
}

// Collect returns the payloads of a program, which was linked from the packages.
func Collect(p *link.Program, packages []*effects.Package) []codefacts.Payload {
	hasShapes := func(pkg *effects.Package) bool { return pkg.Payloads != nil }
	if !slices.ContainsFunc(packages, hasShapes) {
		return nil
	}
	c := &collector{
		Walk:            trace.Walk{Tracer: trace.Of(p)},
		shapeTables:     newShapeTables(packages),
		outboxTables:    outboxTables(p),
		publishedBodies: map[bodyKey]bool{},
		reachesDecoder:  map[nodeKey]bool{},
		rawEnvelopes:    map[nodeKey][]codefacts.Payload{},
	}
	for _, pkg := range packages {
		c.declared = append(c.declared, c.declaredIn(pkg)...)
	}
	// The order matters: a later step leaves out the payloads that an earlier step has found.
	c.collectEnvelopes()
	c.collectPublishCalls()
	c.collectOutboxInserts(p)
	c.collectBuiltMessages()
	c.collectCustomEnvelopes()
	c.collectAvroEncoders()
	c.collectDecoders()
	c.collectUndecodedReads()
	c.collectUndecodedEnvelopes()
	return append(c.declared, c.found...)
}

// nodesWithRole returns the nodes that have one of the roles.
func (c *collector) nodesWithRole(roles ...string) (nodes []trace.Ref) {
	for _, role := range roles {
		const stepsUpToCallers = 0
		nodes = append(nodes, c.Labelled(role, stepsUpToCallers)...)
	}
	return nodes
}

// fieldWrites returns the struct literals and assignments that set a field with one of the roles.
// Each node stands for the whole struct after the write.
func (c *collector) fieldWrites(roles ...string) (writes []trace.Ref) {
	seen := map[trace.Ref]bool{}
	for _, field := range c.nodesWithRole(roles...) {
		if field.Def().Op != lineage.Part || isFilledInPlace(field) {
			continue
		}
		for _, user := range field.Frame.Users(field.Node) {
			write := field.To(user)
			if !seen[write] {
				seen[write] = true
				writes = append(writes, write)
			}
		}
	}
	return writes
}

// isFilledInPlace reports whether a call writes a field through its address, as in rows.Scan(&e.Payload).
func isFilledInPlace(field trace.Ref) bool {
	value := field.In(0) // the value that the Part puts into the field
	isOperandAfterCall := value.Def().Op == lineage.After
	beforeCall := value.In(0)
	wasSameField := beforeCall.Def().Role == field.Def().Role
	return isOperandAfterCall && wasSameField
}
