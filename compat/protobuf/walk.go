package protobuf

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// A comparer compares two compiled schemas once.
type comparer struct {
	pairing
	new                *protobuf.File
	between            []pairing // the new version, and then those back to the old one
	oldTypes, newTypes *dynamicpb.Types
	asked              map[evctl.Direction]bool
	deciding           levels
	lenient            bool     // readers drop the names that they do not know
	strict             bool     // the subject's message must be there
	root               *place   // the subject's message
	messages           []*place // still to be compared
	seen               map[[2]protoreflect.FullName]bool
	additions          []addition
	requiredEnums      map[protoreflect.FullName]bool // old enums that a required field holds
	findings           []evctl.Finding
	found              map[bool]int     // errors, and others, listed or not
	told, worded       addedValues      // by earlier comparisons of a Series, and by this one
	repeated           []*evctl.Finding // of told
	undecided          bool             // a field changed from or to an opaque type
}

func newComparer(old, new *protobuf.File, dirs []evctl.Direction, sem evctl.Semantics, strict bool) *comparer {
	c := &comparer{pairing: pairing{old, map[protoreflect.FullName]protoreflect.Descriptor{}}, new: new, oldTypes: old.Types(), newTypes: new.Types(),
		asked: map[evctl.Direction]bool{}, deciding: deciding(sem), lenient: sem.Policy != evctl.Strict, strict: strict,
		worded: addedValues{}, seen: make(map[[2]protoreflect.FullName]bool, 32), requiredEnums: map[protoreflect.FullName]bool{}, found: map[bool]int{}}
	for _, dir := range dirs {
		c.asked[dir] = true
	}
	return c
}

// types resolves extensions for one side of a question.
func (c *comparer) types(dir evctl.Direction, writer bool) *dynamicpb.Types {
	if (dir == evctl.Backward) == writer {
		return c.oldTypes
	}
	return c.newTypes
}

// run compares the subject's message and all that it reaches, then what else
// the file declares. It visits messages breadth first, so that a witness holds
// as few messages in messages as can be.
func (c *comparer) run(ctx context.Context) error {
	c.packages()
	c.fileOptions()
	c.subject()
	if err := c.drain(ctx); err != nil {
		return err
	}
	if !c.old.Named() && !c.new.Named() {
		c.gone(c.old)
		enums := c.rest(c.new)
		c.visitRenamed()
		c.extensions(c.old)
		c.services()
		if err := c.drain(ctx); err != nil {
			return err
		}
		for _, e := range enums { // after the messages, because a field gives an enum its witness
			c.enums(e)
		}
	}
	for _, a := range c.additions {
		c.addedValue(*a.enum, a.value)
	}
	return nil
}

func (c *comparer) drain(ctx context.Context) error {
	for len(c.messages) > 0 && ctx.Err() == nil {
		next := c.messages[0]
		c.messages = c.messages[1:]
		c.message(ctx, next)
	}
	return context.Cause(ctx)
}

// maxPath is how many messages a witness may hold in one another. A message
// that only stands deeper is shown alone.
const maxPath = 16

// visit queues a pair of messages unless it has been seen.
func (c *comparer) visit(p *place) {
	if p.parent != nil {
		if p.depth = p.parent.depth + 1; p.depth > maxPath {
			p.parent, p.depth = nil, 0
		}
	}
	pair := [2]protoreflect.FullName{p.old.FullName(), p.new.FullName()}
	if !c.seen[pair] {
		c.seen[pair], c.partners[pair[1]] = true, p.old
		c.messages = append(c.messages, p)
	}
}

// message compares the fields, oneofs and reservations of two messages. It stops
// early when ctx ends.
func (c *comparer) message(ctx context.Context, p *place) {
	old := byNumber(p.old.Fields())
	for _, o := range old {
		if ctx.Err() != nil {
			return
		}
		if n := p.new.Fields().ByNumber(o.Number()); n != nil {
			c.field(p, o, n)
		} else {
			c.removedField(p, o)
		}
	}
	c.addedFields(p)
	c.oneofs(p, old)
	c.oneofNames(p)
	c.extensionRanges(p)
	c.reserved(p.old, p.new, messageReservations(p.old), messageReservations(p.new))
	c.jsonFormat(p.old, p.new)
}

// jsonPath joins names to a JSON pointer.
func jsonPath(names ...protoreflect.FullName) string {
	var b strings.Builder
	for _, name := range names {
		b.WriteByte('/')
		b.WriteString(string(name))
	}
	return b.String()
}

// path is where a field, value or oneof stands: the type it belongs to and its
// own name.
func path(d protoreflect.Descriptor) string {
	switch d := d.(type) {
	case protoreflect.FieldDescriptor:
		if d.IsExtension() {
			return jsonPath(d.FullName())
		}
		return jsonPath(d.Parent().FullName(), protoreflect.FullName(d.Name()))
	case protoreflect.EnumValueDescriptor, protoreflect.OneofDescriptor, protoreflect.MethodDescriptor:
		return jsonPath(d.Parent().FullName(), protoreflect.FullName(d.Name()))
	}
	return jsonPath(d.FullName())
}

func sortByNumber(list []protoreflect.FieldDescriptor) {
	slices.SortFunc(list, func(a, b protoreflect.FieldDescriptor) int { return int(a.Number()) - int(b.Number()) })
}
