package payload

import (
	"slices"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/lint/internal/gotype"
	"github.com/evctl/evctl/lint/internal/lineage"
	"github.com/evctl/evctl/lint/internal/trace"
)

// This file finds the sites at which a message is published or built.

// A messageSite is a node that publishes a message, or builds one.
type messageSite struct {
	node   trace.Ref     // the call, the struct literal or the assignment
	body   trace.Value   // the bytes or the Go value that the message holds
	topics []trace.Value // expressions that may name the event and are not evaluated yet, the most specific first
	names  []string      // constants that may name the event, such as a literal in SQL text
	// onlyBuilds is set if the node does not publish. The site is then left out if its body
	// reaches a publish call, or is only an HTTP response.
	onlyBuilds bool
	// encodesJSON is set if the callee encodes a struct or a map as JSON.
	encodesJSON bool
	unknown     string // a reason why the message cannot be compared, whatever its body
}

// siteOfMessage returns the site of a client's message struct, such as kafka.Message.
func siteOfMessage(node trace.Ref, message trace.Value) messageSite {
	// The clients name the field differently, and a field that a struct lacks gives no name.
	// DetailType (EventBridge) comes first, because it names the event itself and not its topic.
	topics := []trace.Value{
		message.Field("DetailType"),
		message.Field("Topic"),
		message.Field("Subject"),
		message.Field("TopicPartition").Field("Topic"),
	}
	return messageSite{node: node, body: fieldWithRole(message, gotype.Body), topics: topics}
}

func (c *collector) collectSite(site messageSite) {
	c.inEachContext(func(q query) trace.Value { return q.recordMessage(site) })
}

// collectPublishCalls records the messages that are passed to a client, or to an interface without an implementation.
func (c *collector) collectPublishCalls() {
	for _, call := range c.nodesWithRole(gotype.Publishes, gotype.Sends, gotype.Offers) {
		isInterfaceMethod := kindOf(call) == gotype.Offers // the others call a client with a message struct or a bare body
		if isInterfaceMethod && len(c.Callees(call)) > 0 { // the implementation has its own publish call
			continue
		}
		for _, message := range messageArguments(call) {
			c.collectSite(siteOfArgument(call, message))
		}
	}
}

// messageArguments returns the message of a publish call, or each message of a variadic call.
func messageArguments(call trace.Ref) (messages []trace.Value) {
	first := gotype.CallOf(call.Def()).Data - 1 // operands count the receiver, and arguments do not
	for i := first; isNode(call.Argument(i)); i++ {
		messages = append(messages, valueOf(call.Argument(i)))
		isVariadic := call.Argument(i) != call.In(i+1) // the variadic arguments share one operand, a list
		if !isVariadic {
			break
		}
	}
	return messages
}

// siteOfArgument returns the site for one message of a publish call.
func siteOfArgument(call trace.Ref, message trace.Value) messageSite {
	role := gotype.CallOf(call.Def())
	site := messageSite{node: call, body: message}
	switch role.Kind {
	case gotype.Publishes: // the argument is a message struct, and not the body itself
		site = siteOfMessage(call, message)
	case gotype.Offers:
		site.unknown = "the message goes to an interface whose implementation was not found"
	}
	topic := otherOperand(call)
	if topicIsInReceiver := role.Other == 0; topicIsInReceiver { // operand 0 is the receiver, as in kafka.Writer{Topic: "orders"}
		topic = topic.Field("Topic")
	}
	site.topics = append(site.topics, topic)
	return site
}

// collectBuiltMessages records the messages that are built and that reach no known publish call.
func (c *collector) collectBuiltMessages() {
	for _, write := range c.fieldWrites(gotype.Body) {
		c.collectBuiltMessage(write)
	}
	for _, constructor := range c.nodesWithRole(gotype.Wraps) {
		c.collectBuiltMessage(constructor)
	}
}

func (c *collector) collectBuiltMessage(node trace.Ref) {
	site := siteOfMessage(node, valueOf(node))
	if isConstructor := node.Def().Op == lineage.Call; isConstructor { // message.NewMessage(id, body)
		site = messageSite{node: node, body: dataOperand(node)}
	}
	site.onlyBuilds = true
	c.collectSite(site)
}

// collectCustomEnvelopes records the custom envelopes that are marshalled and that reach no known publish call.
func (c *collector) collectCustomEnvelopes() {
	for _, call := range c.nodesWithRole(gotype.Encodes) {
		bytes, hasOutput := encoderOutput(call)
		if hasOutput && c.encodesCustomEnvelope(call) {
			c.collectSite(messageSite{node: call, body: bytes, onlyBuilds: true})
		}
	}
}

// encodesCustomEnvelope reports whether the static type of an encoder's argument is a team's own envelope:
// a struct with fields for the event type and the payload. A Box converts that argument to an interface.
func (c *collector) encodesCustomEnvelope(call trace.Ref) bool {
	if !dataOperand(call).Is(lineage.Box) {
		return false
	}
	box := single(c.Origins(dataOperand(call)))
	if !box.Is(lineage.Box) {
		return false
	}
	var p codefacts.Payload
	p.Shape = c.copyBoxShape(&p.Shapes, box)
	return isCustomEnvelope(p)
}

// encoderOutput returns the bytes that an encoder returns, or writes into a buffer that is read later.
func encoderOutput(call trace.Ref) (bytes trace.Value, hasOutput bool) {
	returnsBytes := call.Def().Name() != "Encode" // Encoder.Encode writes into a buffer, and returns only an error
	for _, user := range call.Frame.Users(call.Node) {
		output := call.To(user)
		isResult := returnsBytes && isFirstResult(output.Def())
		if isResult || isReadBuffer(output) {
			return valueOf(output), true
		}
	}
	return trace.Value{}, false
}

// isReadBuffer reports whether a node is a written buffer whose content is taken, as in buffer.Bytes().
func isReadBuffer(node trace.Ref) bool {
	isWrittenBuffer := node.Def().Is(lineage.Written) // buffer after json.NewEncoder(&buffer).Encode(v)
	takesContent := func(user int) bool { return kindOf(node.To(user)) == gotype.Keeps }
	return isWrittenBuffer && slices.ContainsFunc(node.Frame.Users(node.Node), takesContent)
}
