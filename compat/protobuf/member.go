package protobuf

import (
	"fmt"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// removedField checks a field whose number the new version does not have.
func (c *comparer) removedField(p *place, o protoreflect.FieldDescriptor) {
	if o.Cardinality() == protoreflect.Required {
		c.requiredRemoved(p, o, p.new)
	}
	c.lostNumber(p, o, nil)
}

// lostNumber reports a field that has another number now, or is gone.
func (c *comparer) lostNumber(p *place, o protoreflect.FieldDescriptor, former *issue) {
	if n := p.new.Fields().ByName(o.Name()); n != nil {
		c.renumbered(p, o, n, former)
		return
	}
	is := issue{rule: rules.FieldRemoved, in: p.new, was: o, path: path(o), key: fmt.Sprint(o.Number()), former: former}
	number := p.new.ReservedRanges().Has(o.Number()) || p.new.ExtensionRanges().Has(o.Number())
	name := p.new.ReservedNames().Has(o.Name())
	breaks := source | precaution
	switch {
	case number && name:
		is.message = fmt.Sprintf("field %q was removed", o.Name())
	case number:
		breaks |= json
		is.message = fmt.Sprintf("field %q was removed without reserving its name", o.Name())
	case name:
		breaks |= wire
		is.message = fmt.Sprintf("field %q was removed without reserving its number %d", o.Name(), o.Number())
	default:
		breaks |= wire | json
		is.message = fmt.Sprintf("field %q was removed without reserving its number %d or its name", o.Name(), o.Number())
	}
	is.remedy = fmt.Sprintf("add `reserved %d; reserved \"%s\";` to %s, so that no later field reuses them", o.Number(), o.Name(), p.new.Name())
	is.effects = both(breaks, c.droppedWitness(p, o, breaks))
	if successor := p.new.Fields().ByNumber(o.Number()); successor != nil {
		is.effects[evctl.Forward] = effect{breaks: breaks, witness: c.numberWitness(p, evctl.Forward, successor)}
	} else if breaks&(wire|json) != 0 { // the new writer cannot write the field
		is.effects[evctl.Forward] = effect{breaks, &evctl.Witness{
			Error: fmt.Sprintf("no event is affected yet: old readers would read a later field with the same number or name as %q", o.Name())}}
	}
	c.report(is)
}

// droppedWitness is an old event whose field the new version skips: what
// a later field under the same number or name would take for its own.
func (c *comparer) droppedWitness(p *place, o protoreflect.FieldDescriptor, breaks levels) *evctl.Witness {
	m := dynamicpb.NewMessage(p.old)
	setElement(m, o, 0, maxSampleDepth)
	switch {
	case breaks&wire != 0:
		return c.try(p, evctl.Backward, m, wire).witness()
	case breaks&json != 0:
		return c.try(p, evctl.Backward, m, json).witness()
	}
	return codeWitness(o)
}

func (c *comparer) renumbered(p *place, o, n protoreflect.FieldDescriptor, former *issue) {
	is := fieldOf(rules.FieldRenumbered, o, n)
	is.former = former
	is.message = fmt.Sprintf("the number of field %q changed from %d to %d", n.Name(), o.Number(), n.Number())
	is.value = fmt.Sprint(n.Number())
	is.remedy = fmt.Sprintf("keep number %d", o.Number())
	is.effects = effects{
		evctl.Backward: {breaks: wire, witness: c.numberWitness(p, evctl.Backward, o)},
		evctl.Forward:  {breaks: wire, witness: c.numberWitness(p, evctl.Forward, n)},
	}
	c.report(is)
}

// numberWitness shows what the reader makes of the number of a writer's field.
func (c *comparer) numberWitness(p *place, dir evctl.Direction, written protoreflect.FieldDescriptor) *evctl.Witness {
	m := dynamicpb.NewMessage(p.end(dir, true))
	setElement(m, written, 0, maxSampleDepth)
	return c.try(p, dir, m, wire).witness()
}

// addedFields checks the fields whose numbers the old version does not have. Only
// required ones matter.
func (c *comparer) addedFields(p *place) {
	if p.new.RequiredNumbers().Len() == 0 {
		return
	}
	for _, n := range byNumber(p.new.Fields()) {
		if n.Cardinality() == protoreflect.Required && p.old.Fields().ByNumber(n.Number()) == nil {
			c.requiredAdded(p, n, p.old)
		}
	}
}

// required compares whether readers insist on a field.
func (c *comparer) required(p *place, o, n protoreflect.FieldDescriptor) {
	was, is := o.Cardinality() == protoreflect.Required, n.Cardinality() == protoreflect.Required
	switch {
	case is && !was:
		c.requiredAdded(p, n, o)
	case was && !is:
		c.requiredRemoved(p, o, n)
	}
}

func (c *comparer) requiredAdded(p *place, n protoreflect.FieldDescriptor, was protoreflect.Descriptor) {
	is := issue{rule: rules.RequiredFieldAdded, in: n, was: was, path: path(n), oldPath: path(was)}
	is.message = fmt.Sprintf("required field %q was added", n.Name())
	if _, existed := was.(protoreflect.FieldDescriptor); existed {
		is.message = fmt.Sprintf("field %q became required", n.Name())
	}
	is.remedy = "declare the field optional"
	is.effects = effects{evctl.Backward: {wire | json, c.missing(p, evctl.Backward, n)}}
	c.report(is)
}

func (c *comparer) requiredRemoved(p *place, o protoreflect.FieldDescriptor, in protoreflect.Descriptor) {
	is := issue{rule: rules.RequiredFieldRemoved, in: in, was: o, path: path(o)}
	is.message = fmt.Sprintf("required field %q was removed", o.Name())
	if _, kept := in.(protoreflect.FieldDescriptor); kept {
		is.message = fmt.Sprintf("field %q is no longer required", o.Name())
	}
	is.remedy = fmt.Sprintf("keep %s required until no reader of the old schema runs", o.Name())
	is.effects = effects{evctl.Forward: {wire | json, c.missing(p, evctl.Forward, o)}}
	c.report(is)
}

// missing is an event without a field that its reader requires.
func (c *comparer) missing(p *place, dir evctl.Direction, fd protoreflect.FieldDescriptor) *evctl.Witness {
	event := dynamicpb.NewMessage(p.end(dir, true))
	addCompanion(p, event)
	if same := event.Descriptor().Fields().ByNumber(fd.Number()); same != nil {
		event.Clear(same)
	}
	w := c.try(p, dir, event, wire).witness()
	if w == nil {
		return nil
	}
	reader := dynamicpb.NewMessage(p.end(dir, false))
	fillRequired(reader)
	reader.Clear(fd)
	if err := proto.CheckInitialized(reader); err != nil {
		w.Error = errorText(err)
	}
	return w
}

// addCompanion sets the first field that both versions have alike, so that an
// event which lacks another field is not empty.
func addCompanion(p *place, event *dynamicpb.Message) {
	for _, o := range byNumber(p.old.Fields()) {
		n := p.new.Fields().ByNumber(o.Number())
		if n == nil || o.Name() != n.Name() || !sameShape(o, n) || o.Message() != nil || o.Enum() != nil ||
			o.Cardinality() != n.Cardinality() || !o.IsList() && scalarMeaning(o, o.Default()) != scalarMeaning(n, n.Default()) {
			continue
		}
		setElement(event, event.Descriptor().Fields().ByNumber(o.Number()), 0, maxSampleDepth)
		return
	}
}

// realOneof returns the oneof of a field, unless it only stands for `optional`.
func realOneof(fd protoreflect.FieldDescriptor) protoreflect.OneofDescriptor {
	if o := fd.ContainingOneof(); o != nil && !o.IsSynthetic() {
		return o
	}
	return nil
}
