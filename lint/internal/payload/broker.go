package payload

import (
	"cmp"
	"go/ast"
	"go/constant"
	"go/types"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// bodyField stands for the field or method that holds the bytes of any broker's message.
const bodyField = "Message.Body"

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
	switch t := deref(t).Underlying().(type) {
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
	switch u := deref(t).Underlying().(type) {
	case *types.Slice:
		return isByte(u.Elem())
	case *types.Basic:
		return u.Kind() == types.String
	case *types.Signature:
		return u.Params().Len() == 0 && u.Results().Len() == 1 && holdsBytes(u.Results().At(0).Type())
	}
	return strings.HasSuffix(typeKey(deref(t)), ".Encoder")
}

// subscribed is the term of a guard that holds in a handler of messages.
const subscribed = zero

// subscription returns the guard of the handlers that a call subscribes, with the topic if that is constant.
func (w *walker) subscription(e *ast.CallExpr, entry catalog.Entry) []guard {
	if !entry.Has(catalog.Consume) && entry.Notes[note.Role] != note.RoleConsume {
		return nil
	}
	g := guard{Term: subscribed}
	if i, ok := entry.Args[catalog.Topic]; ok && 0 <= i && i < len(e.Args) {
		if v := w.Info.Types[e.Args[i]].Value; v != nil && v.Kind() == constant.String {
			g.Values = []string{constant.StringVal(v)}
		}
	}
	return []guard{g}
}

// publish notes the messages of a call that publishes. Terms are the callee and the arguments.
func (w *walker) publish(e *ast.CallExpr, entry catalog.Entry, terms []int) {
	if !entry.Has(catalog.Publish) || entry.Notes["job"] != "" || entry.Notes["reply"] != "" || entry.Notes["channel"] != "" {
		return
	}
	callee, args := w.out.Terms[terms[0]], terms[1:]
	sig := w.Info.TypeOf(e.Fun).Underlying().(*types.Signature)
	if last := len(args) - 1; sig.Variadic() && !e.Ellipsis.IsValid() && last == sig.Params().Len()-1 {
		args = slices.Concat(args[:last], w.out.Terms[args[last]].Args)
	}
	if len(args) != len(e.Args) || len(args) == 0 {
		return
	}
	topic := w.add(opField, "Topic", 0, callee.Args[0])
	if i, ok := entry.Args[catalog.Topic]; ok && 0 <= i && i < len(args) {
		topic = args[i]
	}
	first, ok := entry.Args[catalog.Message]
	if !ok || first < 0 || first >= len(args) {
		first = len(args) - 1
	}
	end := first + 1
	if sig.Variadic() && first >= sig.Params().Len()-1 {
		end = len(args)
	}
	for i := first; i < end; i++ {
		t, message := cmp.Or[types.Type](w.Info.TypeOf(e.Args[i]), types.Typ[types.Invalid]), args[i]
		if !w.hasBody(t, 3) {
			message = w.asMessage(t, message)
		}
		at := w.site(e, message)
		at.Target = topic
		w.out.Published = append(w.out.Published, at)
	}
}

// offer notes the message of a call of a team's own interface, if that is named like a publisher.
// The message is the last argument that is bytes, or else the last that is a struct or of any type.
func (w *walker) offer(e *ast.CallExpr, f *types.Func, args []int, call int) bool {
	if _, owner, _ := strings.Cut(path.Base(typeKey(deref(f.Signature().Recv().Type()))), "."); !valueflow.Publishes(owner, f.Name()) {
		return false
	}
	last := -1
	for i := range args {
		t := cmp.Or[types.Type](w.Info.TypeOf(e.Args[i]), types.Typ[types.Invalid])
		_, isStruct := deref(t).Underlying().(*types.Struct)
		abstract, _ := t.Underlying().(*types.Interface)
		if w.hasBody(t, 3) { // noted where it is built
			return true
		} else if isBytes(t) || (isStruct || abstract != nil && abstract.Empty()) && (last < 0 || !isBytes(w.Info.TypeOf(e.Args[last]))) {
			last = i
		}
	}
	if last >= 0 {
		at := w.site(e, w.asMessage(w.Info.TypeOf(e.Args[last]), args[last]))
		at.Call = call
		w.out.Offered = append(w.out.Offered, at)
	}
	return last >= 0
}

// asMessage returns the term of a message with a body.
func (w *walker) asMessage(t types.Type, body int) int {
	if w.out.Terms[body].Op != opBox {
		body = w.box(t, body)
	}
	return w.add(opWith, bodyField, 0, zero, body)
}

// clientCall returns the term of a client's function that makes a message from bytes or returns a message's bytes.
func (w *walker) clientCall(e *ast.CallExpr, f *types.Func, terms []int) (term int, ok bool) {
	sig := f.Signature()
	switch n := sig.Params().Len(); {
	case w.isBody(f):
		return w.read(e, bodyField, w.out.Terms[terms[0]].Args[0]), true
	case sig.Recv() != nil || n == 0 || len(terms) != n+1 || sig.Results().Len() != 1:
	case f.Name() == "String" && f.Pkg().Name() == "aws", f.Name() == "ToString" && f.Pkg().Name() == "aws":
		return terms[1], true
	case w.bodiesOf(f.Pkg()) != nil && w.hasBody(sig.Results().At(0).Type(), 0):
		if _, isSlice := sig.Params().At(n - 1).Type().Underlying().(*types.Slice); isSlice && holdsBytes(sig.Params().At(n-1).Type()) {
			w.meets(e.Args[len(e.Args)-1], use{Term: terms[n], Fate: spent})
			return w.built(e, w.add(opWith, bodyField, 0, zero, terms[n])), true
		}
	}
	return unknown, false
}

// built notes a message that is made here, wherever it is published.
func (w *walker) built(at ast.Node, message int) int {
	w.out.Built = append(w.out.Built, w.site(at, message))
	return message
}
