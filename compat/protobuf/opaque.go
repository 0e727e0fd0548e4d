package protobuf

import (
	"fmt"

	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/text/newvalue"
)

// opaqueField compares two fields of which at least one has an opaque type.
func (c *comparer) opaqueField(p *place, o, n protoreflect.FieldDescriptor) {
	if keepsOpaqueType(o, n) {
		if o.IsList() != n.IsList() {
			c.fieldShape(p, o, n)
		}
		return
	}
	if isEntry(p) && p.newField != nil {
		o, n = p.oldField, p.newField
	}
	f := rules.Undecided.At(c.new.Position(n), "field %q changed from %s to %s, and a type outside the repository cannot be compared", n.Name(), typeText(o), typeText(n))
	if typeText(o) == typeText(n) {
		f.Message = fmt.Sprintf("the type %s of field %q is no longer declared here, and a type outside the repository cannot be compared", typeText(o), n.Name())
	}
	f.Path, f.Key = path(n), typeText(o)
	f.Old = &evctl.OldPosition{Position: c.old.Position(o), Path: path(o)}
	f.Remedy = "keep the type, or compare the two types manually and accept the change"
	newvalue.Set(&f, typeText(n))
	c.findings = append(c.findings, f)
	c.undecided = true
}

// keepsOpaqueType reports whether the old field's type is opaque, and its name means the new
// field's type. The repository may have gained that type since.
func keepsOpaqueType(o, n protoreflect.FieldDescriptor) bool {
	var now protoreflect.Descriptor = n.Message()
	if now == nil {
		now = n.Enum()
	}
	if now == nil || !protobuf.IsOpaque(o.Message()) {
		return false
	}
	written := o.Message().FullName()
	for scope := o.ParentFile().Package(); scope != ""; scope = scope.Parent() {
		if scope+"."+written == now.FullName() {
			return true
		}
	}
	return written == now.FullName()
}
