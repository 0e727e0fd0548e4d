package protobuf

import (
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// packages compares the packages of the two files.
func (c *comparer) packages() {
	was, is := c.old.Package(), c.new.Package()
	if was == is {
		return
	}
	f := issue{rule: rules.PackageChanged, in: c.new, was: c.old, path: "/package"}
	f.message = fmt.Sprintf("the package changed from %q to %q", was, is)
	f.value = fmt.Sprintf("%q", is)
	f.remedy = fmt.Sprintf("keep package %s", was)
	f.effects = effects{}
	for _, dir := range []evctl.Direction{evctl.Backward, evctl.Forward} {
		f.effects[dir] = effect{wire | json | source, c.anyWitness(dir)}
	}
	c.report(f)
}

// anyWitness explains the break: an event names its package only when it is
// packed into google.protobuf.Any.
func (c *comparer) anyWitness(dir evctl.Direction) *evctl.Witness {
	file := c.old
	if dir == evctl.Forward {
		file = c.new
	}
	if subject, ok := file.Subject(); ok {
		return &evctl.Witness{Error: fmt.Sprintf("google.protobuf.Any names the writer's message %s, and the reader looks it up by that name", subject.FullName())}
	}
	return &evctl.Witness{Error: "the reader knows no type of the writer's package"}
}

// subject queues the messages that the subject stands for. Without a name it
// is the first message of the old file, under whatever name it has now.
func (c *comparer) subject() {
	o, hadOld := c.old.Subject()
	n, hasNew := c.new.Subject()
	if !hadOld && !hasNew {
		return
	}
	if hadOld && !c.old.Named() {
		n, hasNew = c.successor(o, n)
	}
	switch {
	case hadOld && hasNew:
		c.indexes(o, n)
		c.renamedSubject(o, n)
		c.root = &place{old: o, new: n}
		c.visit(c.root)
	case c.strict || c.old.Named():
		c.subjectGone(o, n, wire|json|source)
	case hadOld:
		c.subjectGone(o, n, value|source)
	}
}

// successor finds the message of the new file that stands for what o, the
// first of the old file, stands for: the one of its name, else the new file's
// first, unless that is another message of the old file.
func (c *comparer) successor(o, first protoreflect.MessageDescriptor) (protoreflect.MessageDescriptor, bool) {
	if same, ok := c.new.Message(c.newName(o.FullName())); ok {
		return same, true
	}
	if first == nil {
		return nil, false
	}
	_, known := c.old.Message(c.oldName(first.FullName()))
	return first, !known
}

// newName is what an element of the old file would be called in the new one,
// whose package may differ.
func (c *comparer) newName(name protoreflect.FullName) protoreflect.FullName {
	return moved(name, c.old.Package(), c.new.Package())
}

func (c *comparer) oldName(name protoreflect.FullName) protoreflect.FullName {
	return moved(name, c.new.Package(), c.old.Package())
}

func moved(name, from, to protoreflect.FullName) protoreflect.FullName {
	if from == to && len(name) > len(from) && name[len(from)] == '.' && name[:len(from)] == from {
		return name
	}
	local := strings.TrimPrefix(strings.TrimPrefix(string(name), string(from)), ".")
	if to == "" {
		return protoreflect.FullName(local)
	}
	return protoreflect.FullName(string(to) + "." + local)
}

func (c *comparer) subjectGone(o, n protoreflect.MessageDescriptor, breaks levels) {
	is := issue{rule: rules.MessageRemoved, in: c.new, was: o}
	side, change, other := "new", "removed", o
	if o == nil {
		side, change, other = "old", "added", n
		is.in, is.was = n, c.old
	}
	is.path = path(other)
	is.message = fmt.Sprintf("the subject's message %s was %s", other.FullName(), change)
	is.remedy = "keep the message, or publish the event under a new subject"
	is.effects = both(breaks, &evctl.Witness{Error: fmt.Sprintf("any event: the %s side has no message to read it with", side)})
	c.report(is)
}

// indexes notes that a message stands elsewhere in its file.
func (c *comparer) indexes(o, n protoreflect.MessageDescriptor) {
	was, now := protobuf.MessageIndexes(o), protobuf.MessageIndexes(n)
	if slices.Equal(was, now) {
		return
	}
	is := issue{rule: rules.MessageOrderChanged, in: n, was: o, path: path(n), oldPath: path(o)}
	is.message = fmt.Sprintf("the index of message %s in its file changed from %v to %v", n.Name(), was, now)
	is.value = fmt.Sprint(now)
	is.remedy = "leave messages in the order that they were published in, and add new ones at the end"
	is.effects = both(frame, nil)
	c.report(is)
}
