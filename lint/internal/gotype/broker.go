package gotype

import (
	"cmp"
	"go/ast"
	"go/types"
	"path"
	"strings"

	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/note"
	"github.com/evctl/evctl/lint/internal/valueflow"
)

// This file recognises the calls that publish or subscribe.
//
// The result is the role of the call, a [Call]. Its fields Data and Other are the numbers of the operands that hold
// the message and the topic: 0 is the receiver, and 1 is the first argument. The zero Call means no role.

// moduleRole returns the role of a call whose callee is in the repository or in a third-party module.
func (d *Describer) moduleRole(call *ast.CallExpr, f *types.Func) Call {
	entry, _ := d.catalog.Lookup(f.FullName()) // an unlisted function gets an entry without effects
	key := lineage.FuncKey(f)
	isOwn := d.Own(f.Pkg().Path())
	receiver := f.Signature().Recv()
	isAbstract := receiver != nil && types.IsInterface(receiver.Type())
	hasOwnBody := isOwn && !isAbstract // such a callee gets no role, because its code is traced instead
	switch {
	case key == inboxPackage+".New", key == inboxPackage+".NewBatch":
		return Call{Kind: Inbox, Other: 2} // the second argument holds the options
	case entry.Has(catalog.Consume), entry.Notes[note.Role] == note.RoleConsume:
		return Call{Kind: Subscribes, Other: topicOperand(entry)}
	case hasOwnBody:
		return Call{}
	case entry.Has(catalog.Publish):
		return d.publishRole(call, f, entry)
	case isOwn:
		return d.ownInterfaceRole(call, f)
	}
	return d.libraryCodecRole(f)
}

// topicOperand returns the number of the operand that holds the topic. If the catalogue
// names no argument as the topic, the result is 0, because the receiver may then hold the topic.
func topicOperand(entry catalog.Entry) int {
	if i, exists := entry.Args[catalog.Topic]; exists && i >= 0 {
		return i + 1
	}
	return 0
}

// operandOf returns the operand that holds an argument. All variadic arguments are one operand.
func operandOf(f *types.Func, argument int) int {
	return min(argument+1, f.Signature().Params().Len())
}

// publishRole returns the role of a call that publishes according to the catalogue.
func (d *Describer) publishRole(call *ast.CallExpr, f *types.Func, entry catalog.Entry) Call {
	if len(call.Args) == 0 || sendsNoEvent(entry) {
		return Call{Kind: Spends} // uses the bytes, but publishes no event
	}
	message, isListed := entry.Args[catalog.Message]
	isArgument := isListed && message >= 0 && message < len(call.Args)
	if !isArgument {
		message = len(call.Args) - 1 // by convention, the message comes last
	}
	role := Call{Kind: Sends, Data: operandOf(f, message), Other: topicOperand(entry)}
	if d.messages.containsMessage(d.typeOf(call.Args[message])) {
		role.Kind = Publishes // the argument is a struct such as kafka.Message, and not the bare body
	}
	return role
}

// sendsNoEvent reports whether a catalogue entry enqueues a job, replies, or only returns a channel.
func sendsNoEvent(entry catalog.Entry) bool {
	return entry.Notes["job"] != "" || entry.Notes["reply"] != "" || entry.Notes["channel"] != ""
}

// ownInterfaceRole returns the role of a call such as bus.Publish(ctx, event), where the repository declares
// the interface of bus, and the method is named like a publisher. The last argument that is a byte slice counts
// as the body. Without such an argument, the last struct or value of type any counts as the body.
func (d *Describer) ownInterfaceRole(call *ast.CallExpr, method *types.Func) Call {
	qualifiedName := path.Base(lineage.TypeKey(method.Signature().Recv().Type()))
	_, interfaceName, _ := strings.Cut(qualifiedName, ".")
	if !valueflow.Publishes(interfaceName, method.Name()) {
		return Call{}
	}
	var lastBytes, lastValue Call
	for i, argument := range call.Args {
		t := d.typeOf(argument)
		role := Call{Kind: Offers, Data: operandOf(method, i)}
		switch {
		case d.messages.containsMessage(t): // a client's message is examined where it is built
			return Call{Kind: Spends} // so this call only uses the message
		case isBytes(t):
			lastBytes = role
		case isStruct(lineage.Deref(t)), isAny(t):
			lastValue = role
		}
	}
	return cmp.Or(lastBytes, lastValue)
}
