package protobuf

import (
	"context"
	"fmt"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
)

// removedEvents reports the top-level messages that the new schema has under no name, unless
// the old file uses them: their users are compared.
func (c *comparer) removedEvents(ctx context.Context) {
	var appeared []protoreflect.MessageDescriptor
	for i := range c.new.Messages().Len() {
		if n := c.new.Messages().Get(i); c.old.Anywhere(c.oldName(n.FullName())) == nil && (c.root == nil || n != c.root.new) {
			appeared = append(appeared, n)
		}
	}
	if c.root != nil && c.new.Anywhere(c.newName(c.root.old.FullName())) == nil && !sameFields(c.root.old, c.root.new) {
		c.eventGone(c.root.old) // another event has taken the subject's place
	}
	var used map[protoreflect.FullName]bool
	for i := 1; i < c.old.Messages().Len() && ctx.Err() == nil; i++ { // the first is the subject's
		o := c.old.Messages().Get(i)
		if c.new.Anywhere(c.newName(o.FullName())) != nil {
			continue
		}
		if used == nil {
			used = c.old.Used()
		}
		if at := slices.IndexFunc(appeared, func(n protoreflect.MessageDescriptor) bool { return c.isRenamed(ctx, o, n) }); at >= 0 {
			if !used[o.FullName()] {
				c.eventRenamed(o, appeared[at])
			}
			appeared = slices.Delete(appeared, at, at+1)
		} else if !used[o.FullName()] {
			c.eventGone(o)
		}
	}
}

// sameFields reports whether two messages have the same field numbers and names.
func sameFields(o, n protoreflect.MessageDescriptor) bool {
	return slices.EqualFunc(byNumber(o.Fields()), byNumber(n.Fields()), func(was, is protoreflect.FieldDescriptor) bool {
		return was.Number() == is.Number() && was.Name() == is.Name()
	})
}

// isRenamed reports whether n has exactly the fields of o, and can take its place.
func (c *comparer) isRenamed(ctx context.Context, o, n protoreflect.MessageDescriptor) bool {
	if !sameFields(o, n) {
		return false
	}
	trial := newComparer(c.old, c.new, nil, evctl.Semantics{}, false)
	trial.asked, trial.deciding, trial.lenient = c.asked, c.deciding, c.lenient
	trial.visit(&place{old: o, new: n})
	return trial.drain(ctx) == nil && trial.verdict() == evctl.Compatible
}

// eventRenamed warns, since another event with the same fields looks like a rename too.
func (c *comparer) eventRenamed(o, n protoreflect.Descriptor) {
	f := rules.IgnoredChange.At(c.new.Position(n), "message %s was removed, or renamed to %s, which has the same fields", o.FullName(), n.Name())
	f.Path, f.Key, f.Remedy = path(o), rules.OtherEvent, "keep the message, unless no reader tells events apart by its name"
	f.Old = &evctl.OldPosition{Position: c.old.Position(o), Path: path(o)}
	c.findings = append(c.findings, f)
}

// eventGone weighs the removal of an event like that of the subject's message.
func (c *comparer) eventGone(o protoreflect.Descriptor) {
	breaks := value | source
	if c.strict {
		breaks = wire | json | source
	}
	is := issue{rule: rules.MessageRemoved, in: c.new, was: o, path: path(o), key: rules.OtherEvent}
	is.message = fmt.Sprintf("message %s was removed", o.FullName())
	is.remedy = "keep the message; if the subject stands for one message of the file, name that one under message in evctl.yaml or subject.yaml"
	is.effects = both(breaks, &evctl.Witness{Error: fmt.Sprintf("any event of %s: the new side has no message to read it with", o.Name())})
	c.report(is)
}

// visitRenamed queues the top-level messages whose names the new version lacks. A message was
// renamed if, in the next version, a new message with the same fields takes its place.
func (c *comparer) visitRenamed() {
	next := c.between[len(c.between)-1]
	for i := 1; i < c.old.Messages().Len(); i++ { // the first is the subject's
		o := c.old.Messages().Get(i)
		isLost := c.new.Anywhere(c.newName(o.FullName())) == nil
		for j := 0; isLost && j < c.new.Messages().Len(); j++ {
			n := c.new.Messages().Get(j)
			later, ok := next.partnerOf(n).(protoreflect.MessageDescriptor)
			if !ok || c.partners[n.FullName()] != nil {
				continue
			}
			replaces := next.old.Messages().ByName(o.Name()) == nil && c.old.Messages().ByName(later.Name()) == nil
			if later.Name() == o.Name() || replaces && sameFields(o, later) && slices.EqualFunc(byNumber(o.Fields()), byNumber(later.Fields()), sameShape) {
				c.visit(&place{old: o, new: n})
				break
			}
		}
	}
}
