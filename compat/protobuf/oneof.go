package protobuf

import (
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// oneofs finds fields that moved into a oneof, out of one or to another. A
// oneof that merely got another name still holds the same fields.
func (c *comparer) oneofs(p *place, old []protoreflect.FieldDescriptor) {
	for _, o := range old {
		n := p.new.Fields().ByNumber(o.Number())
		if n == nil {
			continue
		}
		from, to := realOneof(o), realOneof(n)
		if from == nil && to == nil || from != nil && to != nil && renamedOnly(p, from, to) {
			continue
		}
		c.oneofMove(p, o, n, from, to)
	}
}

// renamedOnly reports whether two oneofs hold the same of the fields that both
// versions have.
func renamedOnly(p *place, from, to protoreflect.OneofDescriptor) bool {
	if from.Name() == to.Name() {
		return true
	}
	for i := range from.Fields().Len() {
		n := p.new.Fields().ByNumber(from.Fields().Get(i).Number())
		if n != nil && realOneof(n) != to {
			return false
		}
	}
	for i := range to.Fields().Len() {
		o := p.old.Fields().ByNumber(to.Fields().Get(i).Number())
		if o != nil && realOneof(o) != from {
			return false
		}
	}
	return true
}

// oneofMove reports a move. A direction loses data only if its writer can set the
// field together with another one of the reader's oneof.
func (c *comparer) oneofMove(p *place, o, n protoreflect.FieldDescriptor, from, to protoreflect.OneofDescriptor) {
	is := fieldOf(rules.FieldOneofChanged, o, n)
	is.message = fmt.Sprintf("field %q moved %s", n.Name(), moveText(from, to))
	is.value = "no oneof"
	if to != nil {
		is.value = string(to.Name())
	}
	is.remedy = fmt.Sprintf("leave %s where it is, and add a field with a new number", n.Name())
	is.effects = effects{evctl.Backward: c.oneofEffect(p, evctl.Backward, o, n), evctl.Forward: c.oneofEffect(p, evctl.Forward, o, n)}
	for dir, e := range is.effects {
		if c.asked[dir] && e.breaks&wire != 0 && is.effects[opposite(dir)].breaks&c.deciding == 0 {
			delete(is.effects, opposite(dir)) // a remark beside the error adds nothing
		}
	}
	c.report(is)
}

func moveText(from, to protoreflect.OneofDescriptor) string {
	switch {
	case from == nil:
		return fmt.Sprintf("into oneof %q", to.Name())
	case to == nil:
		return fmt.Sprintf("out of oneof %q", from.Name())
	}
	return fmt.Sprintf("from oneof %q to oneof %q", from.Name(), to.Name())
}

func (c *comparer) oneofEffect(p *place, dir evctl.Direction, o, n protoreflect.FieldDescriptor) effect {
	w, r := writerField(dir, o, n), writerField(opposite(dir), o, n)
	if partner := oneofPartner(w, r); partner != nil {
		m := dynamicpb.NewMessage(w.ContainingMessage())
		setElement(m, w, 0, maxSampleDepth)
		setElement(m, partner, 0, maxSampleDepth)
		return effect{wire | json | source, c.try(p, dir, m, wire).witness()}
	}
	if w.HasPresence() && !r.HasPresence() && !r.IsList() && !r.IsMap() {
		if witness := c.zeroWitness(p, dir, o, n); witness != nil {
			return effect{value | source, witness}
		}
	}
	return effect{source, codeWitness(o)}
}

// oneofPartner returns a field that the writer can set together with w, and that
// shares a oneof with r in the reader; nil if there is none.
func oneofPartner(w, r protoreflect.FieldDescriptor) protoreflect.FieldDescriptor {
	oneof := realOneof(r)
	if oneof == nil {
		return nil
	}
	for i := range oneof.Fields().Len() {
		partner := w.ContainingMessage().Fields().ByNumber(oneof.Fields().Get(i).Number())
		if partner != nil && partner != w && (realOneof(w) == nil || realOneof(partner) != realOneof(w)) {
			return partner
		}
	}
	return nil
}
