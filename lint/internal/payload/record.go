package payload

import (
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/naming"
	"github.com/evctl/evctl/lint/internal/trace"
	"github.com/evctl/evctl/lint/link"
)

// This file gives a payload its position and its function, and adds the payload to the result.
// A payload describes the Go type that code encodes or decodes, and its shape is that type's encoded form.
// If the type is an envelope, the field Inner describes the event within it.

// record adds the payload of a node, at the outermost call that leads to the node.
func (q query) record(p codefacts.Payload, node trace.Ref) {
	q.add(q.locate(p, node, q.outermostCall(node)))
}

// add adds a located payload, unless the directive //evctl:event has declared its type already.
// An envelope around a declared type is still added, because the envelope tells its own field names.
func (c *collector) add(p codefacts.Payload) {
	p.EnvelopeOnly = p.EnvelopeOnly || c.publishesDeclaredInner(p)
	if p.EnvelopeOnly || !c.isCoveredByDirective(p) {
		c.found = append(c.found, p)
	}
}

// publishesDeclaredInner reports whether a message is a published envelope with a shape, and only its content has a directive.
func (c *collector) publishesDeclaredInner(p codefacts.Payload) bool {
	isPublishedMessage := p.Message && !p.Consumer
	hasShape := p.Shapes != nil
	return isPublishedMessage && hasShape && c.hasDirective(p.Inner) && !c.hasDirective(&p)
}

// locate sets the positions and function names of a payload. The payload was found at node, and a finding
// is reported at reportAt. Chain and Via list the functions and the calls from node out to its callers.
func (q query) locate(p codefacts.Payload, node, reportAt trace.Ref) codefacts.Payload {
	p.Position = positionOf(reportAt)
	p.Function = functionName(reportAt.Frame.Func)
	p.Chain = slices.Concat(p.Chain, []string{functionName(node.Frame.Func)}, q.callerNames())
	p.Via = []evctl.Position{positionOf(node)}
	for _, call := range q.callSites() {
		if isNode(call) {
			p.Via = append(p.Via, positionOf(call))
		}
	}
	return p
}

// isCoveredByDirective reports whether //evctl:event names the event of a payload that the code leaves in doubt.
// The body of a broker's message is always in doubt, because only the schemas tell its event.
func (c *collector) isCoveredByDirective(p codefacts.Payload) bool {
	isInDoubt := p.Message || !isKnown(p)
	if !isInDoubt {
		return false
	}
	return c.hasDirective(&p) || c.hasDirective(p.Inner)
}

// hasDirective reports whether //evctl:event declares the type of a payload, for the same side: producer or consumer.
func (c *collector) hasDirective(p *codefacts.Payload) bool {
	if p == nil || p.Shapes == nil {
		return false
	}
	goType := rootShape(*p).Type
	declaresType := func(d codefacts.Payload) bool {
		return d.Consumer == p.Consumer && d.Shapes[d.Shape].Type == goType
	}
	return goType != "" && slices.ContainsFunc(c.declared, declaresType)
}

// positionOf returns the start of a node's expression. For an assignment, that expression is the assigned field.
func positionOf(node trace.Ref) evctl.Position {
	if node.Def().Op == lineage.Update {
		node = assignedPart(node)
	}
	return node.Frame.Position(node.Def().Start)
}

// functionName returns the name of a declaration in fingerprints. An initializer has the name of its package.
func functionName(f *link.Func) string {
	if naming.IsInitializer(f.Key) {
		return naming.InitializerPackage(f.Key)
	}
	if _, method, isMethod := strings.Cut(f.Name, "."); isMethod {
		return f.Recv + "." + method
	}
	return f.Key
}

// isKnown reports whether the analysis has followed a payload completely. Otherwise Unknown holds the obstacle.
func isKnown(p codefacts.Payload) bool { return p.Unknown == "" }
