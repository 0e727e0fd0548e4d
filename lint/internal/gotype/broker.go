package gotype

import (
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
)

// brokers recognises the messages of the catalogued clients.
type brokers struct {
	catalog *catalog.Catalog
	client  func(path string) bool
	bodies  map[*types.Package]map[types.Object]bool
}

// bodiesOf returns the fields and methods that hold the bodies of a package's messages. It is nil
// for a package that is no client. Some clients declare messages in a subpackage or an internal one.
func (b *brokers) bodiesOf(p *types.Package) map[types.Object]bool {
	bodies, known := b.bodies[p]
	if known || p == nil {
		return bodies
	}
	if name := p.Path(); name == note.LibraryPackage+"/outbox" || b.client(name) || b.client(path.Dir(name)) || b.client(strings.Replace(name, "/internal/", "/", 1)) {
		bodies = map[types.Object]bool{}
		for _, name := range p.Scope().Names() {
			t, ok := p.Scope().Lookup(name).(*types.TypeName)
			if !ok || !mentions(name, "Message", "Msg", "Record", "Delivery", "Publish", "RequestEntry") || mentions(name, "Header", "Attribute", "Error", "Result", "Output") {
				continue
			}
			for _, member := range []string{"Value", "Data", "Body", "Payload", "Message", "MessageBody", "Detail"} {
				if found, _, _ := types.LookupFieldOrMethod(t.Type(), true, p, member); found != nil && holdsBytes(found.Type()) {
					bodies[found] = true
				}
			}
		}
	}
	b.bodies[p] = bodies
	return bodies
}

func (b *brokers) isBody(member types.Object) bool { return b.bodiesOf(member.Pkg())[member] }

// hasBody reports whether a type is a message, or holds one at most depth levels down.
func (b *brokers) hasBody(t types.Type, depth int) bool {
	switch t := lineage.Deref(t).Underlying().(type) {
	case *types.Slice:
		return depth > 0 && b.hasBody(t.Elem(), depth-1)
	case *types.Struct:
		return slices.ContainsFunc(slices.Collect(t.Fields()), func(f *types.Var) bool {
			return b.isBody(f) || depth > 0 && f.Exported() && b.hasBody(f.Type(), depth-1)
		})
	}
	return false
}

func mentions(name string, words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(name, word) })
}

// holdsBytes reports whether a type is text or bytes, a method that returns them, or sarama's Encoder.
func holdsBytes(t types.Type) bool {
	switch u := lineage.Deref(t).Underlying().(type) {
	case *types.Slice:
		return isByte(u.Elem())
	case *types.Basic:
		return u.Kind() == types.String
	case *types.Signature:
		return u.Params().Len() == 0 && u.Results().Len() == 1 && holdsBytes(u.Results().At(0).Type())
	}
	return strings.HasSuffix(typeKey(lineage.Deref(t)), ".Encoder")
}
