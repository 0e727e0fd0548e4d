package gotype

import (
	"go/types"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
)

// messageTypes recognises the message types of the catalogued clients, such as kafka.Message, by their names.
type messageTypes struct {
	isClient func(importPath string) bool
	bodies   map[*types.Package]map[types.Object]bool // caches bodyMembers
}

func newMessageTypes(known *catalog.Catalog) *messageTypes {
	return &messageTypes{isClient: known.Messaging(), bodies: map[*types.Package]map[types.Object]bool{}}
}

// bodyMembers returns the fields and methods that hold the bodies of a package's messages, such as
// kafka.Message.Value. The result is nil unless the package belongs to a client, which is a broker's library.
func (m *messageTypes) bodyMembers(pkg *types.Package) map[types.Object]bool {
	members, isCached := m.bodies[pkg]
	if isCached || pkg == nil {
		return members
	}
	if mayDeclareMessages(pkg.Path(), m.isClient) {
		members = findBodyMembers(pkg)
	}
	m.bodies[pkg] = members
	return members
}

func findBodyMembers(pkg *types.Package) map[types.Object]bool {
	members := map[types.Object]bool{}
	for _, name := range pkg.Scope().Names() {
		t, isType := pkg.Scope().Lookup(name).(*types.TypeName)
		if !isType || !isMessageName(name) {
			continue
		}
		for _, memberName := range []string{"Value", "Data", "Body", "Payload", "Message", "MessageBody", "Detail"} {
			member, _, _ := types.LookupFieldOrMethod(t.Type(), true, pkg, memberName)
			if member != nil && holdsBytes(member.Type()) {
				members[member] = true
			}
		}
	}
	return members
}

func isMessageName(name string) bool {
	isAboutMessages := containsAny(name, "Message", "Msg", "Record", "Delivery", "Publish", "RequestEntry")
	isAuxiliary := containsAny(name, "Header", "Attribute", "Error", "Result", "Output")
	return isAboutMessages && !isAuxiliary
}

// holdsBytes reports whether a type is a string or bytes, a method that returns either, or sarama's Encoder.
func holdsBytes(t types.Type) bool {
	t = lineage.Deref(t)
	switch u := t.Underlying().(type) {
	case *types.Slice:
		return isByte(u.Elem())
	case *types.Basic:
		return u.Kind() == types.String
	case *types.Signature:
		isGetter := u.Params().Len() == 0 && u.Results().Len() == 1
		return isGetter && holdsBytes(u.Results().At(0).Type())
	}
	return strings.HasSuffix(typeKey(t), ".Encoder")
}

// isBody reports whether a field or a method holds the body of a message.
func (m *messageTypes) isBody(member types.Object) bool { return m.bodyMembers(member.Pkg())[member] }

// maxMessageDepth bounds the slices and structs around a message in an argument, such as a batch request.
const maxMessageDepth = 3

func (m *messageTypes) isMessage(t types.Type) bool { return m.hasBodyWithin(t, 0) }

// containsMessage reports whether a type is a message, or has one in its elements or exported fields.
func (m *messageTypes) containsMessage(t types.Type) bool { return m.hasBodyWithin(t, maxMessageDepth) }

// hasBodyWithin reports whether a type has a body field, at most depth slices or structs further in.
func (m *messageTypes) hasBodyWithin(t types.Type, depth int) bool {
	switch t := lineage.Deref(t).Underlying().(type) {
	case *types.Slice:
		return depth > 0 && m.hasBodyWithin(t.Elem(), depth-1)
	case *types.Struct:
		for f := range t.Fields() {
			if m.isBody(f) {
				return true
			}
			if depth > 0 && f.Exported() && m.hasBodyWithin(f.Type(), depth-1) {
				return true
			}
		}
	}
	return false
}
