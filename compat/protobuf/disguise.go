package protobuf

import (
	"google.golang.org/protobuf/reflect/protoreflect"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat/internal/disguise"
)

type (
	loneField  = disguise.Field[protoreflect.FieldDescriptor]
	loneSearch = disguise.Search[protoreflect.FieldDescriptor]
)

// disguised warns of the renames in disguise among the fields that only one version has.
func (c *comparer) disguised(lone *loneSearch) (findings []evctl.Finding) {
	for _, p := range lone.Pairs(fieldsIn) {
		f := p.Warning
		f.Position, f.Path = c.new.Position(p.Came), path(p.Came)
		f.Old = &evctl.OldPosition{Position: c.old.Position(p.Gone), Path: path(p.Gone)}
		findings = append(findings, f)
	}
	return findings
}

func newLoneField(fd protoreflect.FieldDescriptor, in *disguise.Place) *loneField {
	at := disguise.Place{In: in, Name: string(fd.Name())}
	return &loneField{Place: at, Source: fd, Kind: looseKind(fd), Optional: fd.Cardinality() != protoreflect.Required}
}

// fieldsIn lists the fields of the message that a field holds. A well-known type is one value.
func fieldsIn(fd protoreflect.FieldDescriptor) (fields []*loneField) {
	if fd.IsMap() {
		fd = fd.MapValue()
	}
	if fd.Message() == nil || fd.Message().FullName().Parent() == "google.protobuf" {
		return nil
	}
	for _, inner := range byNumber(fd.Message().Fields()) {
		fields = append(fields, newLoneField(inner, nil))
	}
	return fields
}

// looseKind spells a field's type without width, sign and presence.
func looseKind(fd protoreflect.FieldDescriptor) string {
	kind := "integer"
	switch fd.Kind() {
	case protoreflect.FloatKind, protoreflect.DoubleKind:
		kind = "float"
	case protoreflect.BoolKind, protoreflect.StringKind, protoreflect.BytesKind, protoreflect.EnumKind, protoreflect.MessageKind, protoreflect.GroupKind:
		kind = typeText(fd)
	}
	if fd.IsList() {
		return "list of " + kind
	}
	return kind
}
