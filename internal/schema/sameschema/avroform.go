package sameschema

import (
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// An avroScope says how names are resolved.
type avroScope struct {
	namespace string
	locked    bool // see LockedAvroDocument
}

// avroForm writes an Avro schema the way that registries store it, apart from
// spacing: primitive types as strings, names in full without a namespace, and
// without members that say what holds anyway. Documentation, defaults, aliases
// and properties of one's own stay. It is finer than the parsing canonical form
// of the specification, which drops them.
func avroForm(n *jsondoc.Node, in avroScope) *jsondoc.Node {
	switch n.Kind {
	case jsondoc.String:
		return avroName(n.Text, in)
	case jsondoc.Array:
		return &jsondoc.Node{Kind: jsondoc.Array, Items: avroForms(n.Items, in)}
	case jsondoc.Object:
		return avroObject(n, in)
	}
	return n
}

// AvroDocument is avroForm for a whole document, which may be a protocol. The
// order of a protocol's types is kept, because it decides the root.
func AvroDocument(root *jsondoc.Node) *jsondoc.Node { return avroDocument(root, avroScope{}) }

// LockedAvroDocument is the form whose digests lock files hold, so it must not change. Unlike
// [AvroDocument], it gives the wrong namespace to a name such as error or map, and inside a type such as ".A".
func LockedAvroDocument(root *jsondoc.Node) *jsondoc.Node {
	return avroDocument(root, avroScope{locked: true})
}

func avroDocument(root *jsondoc.Node, in avroScope) *jsondoc.Node {
	if !avro.IsProtocol(root) {
		return avroForm(root, in)
	}
	in.namespace = avro.ProtocolNamespace(root)
	form := &jsondoc.Node{Kind: jsondoc.Object}
	for _, m := range root.Members {
		switch {
		case m.Name == "namespace", m.Name == "messages" && len(m.Value.Members) == 0:
			continue
		case m.Name == "protocol":
			m.Value = avroName(m.Value.Text, in)
		case m.Name == "types", m.Name == "schema":
			m.Value = avroForm(m.Value, in)
		}
		form.Members = append(form.Members, m)
	}
	return form
}

func avroForms(items []*jsondoc.Node, in avroScope) []*jsondoc.Node {
	forms := make([]*jsondoc.Node, len(items))
	for i, item := range items {
		forms[i] = avroForm(item, in)
	}
	return forms
}

func avroObject(n *jsondoc.Node, in avroScope) *jsondoc.Node {
	typ := n.Get("type")
	if len(n.Members) == 1 && typ != nil {
		return avroForm(typ, in)
	}
	name := n.Get("name")
	if name == nil || typ == nil || name.Kind != jsondoc.String || !slices.Contains(avroNamed, typ.Text) {
		return avroMembers(n, in, false)
	}
	if space := n.Get("namespace"); space != nil {
		in.namespace = space.Text
	}
	full := avroName(name.Text, in)
	if at := strings.LastIndexByte(full.Text, '.'); at >= 0 || !in.locked {
		in.namespace = full.Text[:max(at, 0)]
	}
	form := avroMembers(n, in, false)
	form.Members = slices.DeleteFunc(form.Members, func(m jsondoc.Member) bool { return m.Name == "namespace" || m.Name == "name" })
	form.Members = append(form.Members, jsondoc.Member{Name: "name", Value: full})
	return form
}

// avroMembers copies a type or a field, its inner types in their form.
func avroMembers(n *jsondoc.Node, in avroScope, field bool) *jsondoc.Node {
	form := &jsondoc.Node{Kind: jsondoc.Object}
	for _, m := range n.Members {
		switch {
		case m.Name == "type" && !field && slices.Contains(avroKeywords, m.Value.Text): // elsewhere, such a word is a name
		case m.Name == "type" || m.Name == "items" || m.Name == "values":
			m.Value = avroForm(m.Value, in)
		case m.Name == "fields" && m.Value.Kind == jsondoc.Array:
			m.Value = avroFields(m.Value, in)
		case m.Name == "aliases" && m.Value.Kind == jsondoc.Array:
			if len(m.Value.Items) == 0 {
				continue
			}
			if n.Get("fields") != nil || n.Get("symbols") != nil || n.Get("size") != nil {
				m.Value = &jsondoc.Node{Kind: jsondoc.Array, Items: avroForms(m.Value.Items, in)}
			}
		case m.Name == "order" && m.Value.Text == "ascending":
			continue
		}
		form.Members = append(form.Members, m)
	}
	return form
}

// avroFields keeps fields objects, whatever else they hold.
func avroFields(n *jsondoc.Node, in avroScope) *jsondoc.Node {
	form := &jsondoc.Node{Kind: jsondoc.Array}
	for _, field := range n.Items {
		if field.Kind == jsondoc.Object {
			field = avroMembers(field, in, true)
		}
		form.Items = append(form.Items, field)
	}
	return form
}

var (
	avroNamed      = []string{"record", "error", "enum", "fixed"}
	avroPrimitives = []string{"null", "boolean", "int", "long", "float", "double", "bytes", "string"}
	avroKeywords   = []string{"array", "map", "union", "record", "error", "enum", "fixed"}
)

// avroName returns a type's name in full.
func avroName(name string, in avroScope) *jsondoc.Node {
	reserved := slices.Contains(avroPrimitives, name) || in.locked && slices.Contains(avroKeywords, name)
	if in.namespace != "" && !strings.Contains(name, ".") && !reserved {
		name = in.namespace + "." + name
	}
	return &jsondoc.Node{Kind: jsondoc.String, Text: strings.TrimPrefix(name, ".")}
}
