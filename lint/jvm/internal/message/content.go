package message

import (
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
	"github.com/evctl/evctl/lint/jvm/internal/project"
)

// This file finds the classes that a value holds, in a message or as JSON text.

const (
	object = classfile.ObjectType
	text   = "java/lang/String"
)

// A Content is an object that a message may hold. The zero Content stands for one that is not known.
type Content struct {
	Class     *project.Class
	Container string // the signature of the collection around the object, with %s for its class; or empty
	ByMapper  bool   // the code calls a mapper of Jackson, and leaves no encoding to the client
	Library   string // the class that encodes the object, unless that is Jackson or the client
	IsGuessed bool   // the code shows only a supertype of the class

	TypeField, Type string // the field that names the event, and its constant
	InnerField      string // the field in which an envelope would hold the event
	Inner           []Content

	isForwarded bool // the body of an outbox row or of another message
}

func (c Content) isKnown() bool { return c.Class != nil || c.isForwarded }

func anyKnown(all []Content) bool { return slices.ContainsFunc(all, Content.isKnown) }

func orUnknown(found []Content) []Content {
	if found == nil {
		return []Content{{}}
	}
	return found
}

// A form says in which way a value may hold an object.
type form int

const (
	asText   form = iota // only as the output of a mapper
	asObject             // as that too, or itself, for the client to encode
	asInput              // itself, as the argument of a mapper
)

// contents returns what a value may hold. It returns nothing for null.
func (q *query) contents(r ref, f form) (found []Content) {
	if f != asText && isContainer(r.typ) && !q.isSpent() {
		if found = q.elements(r); found != nil {
			return found
		}
	}
	if r.typ == text || r.typ == "[" {
		f = asText
	}
	class := q.Class(r.typ, q.module)
	isEvent := class != nil && f != asText && r.Op != classfile.Lambda
	switch {
	case q.isSpent():
		return []Content{{}}
	case r.Op == classfile.Other && r.typ == "":
		return nil
	case isEvent:
		return q.instances(r, class, f)
	case isJacksonCall(r):
		found = q.contents(r.to(r.operands[1]), asInput)
		for i := range found {
			found[i].ByMapper = true
		}
		return found
	case q.isOtherEncoder(r):
		found = q.contents(r.to(r.operands[len(r.operands)-1]), asInput)
		for i := range found {
			found[i].Library = path.Base(r.Member.Owner)
		}
		return found
	case isForwarded(r):
		return []Content{{isForwarded: true}}
	}
	for _, source := range q.sources(r) {
		found = append(found, q.contents(source, f)...)
	}
	if found == nil && r.Op == classfile.Lambda {
		return q.built(r, f)
	}
	if found == nil && f != asInput {
		found = q.carried(r, f)
	}
	return orUnknown(found)
}

func isJacksonCall(r ref) bool {
	isJackson := strings.Contains(r.Member.Owner, "jackson/databind/")
	encodes := slices.Contains([]string{"writeValueAsString", "writeValueAsBytes", "valueToTree", "convertValue"}, r.Member.Name)
	return r.isCall() && isJackson && encodes && len(r.operands) > 1
}

// isOtherEncoder reports whether a node calls a library such as Gson, JSON-B or kotlinx.serialization.
func (q *query) isOtherEncoder(r ref) bool {
	encodes := slices.Contains([]string{"toJson", "toJSONString", "encodeToString"}, r.Member.Name)
	isLibrary := q.Class(r.Member.Owner, q.module) == nil && !strings.HasPrefix(r.Member.Owner, "java/")
	return r.isCall() && encodes && isLibrary && len(r.operands) > 0
}

func isForwarded(r ref) bool {
	readsRow := r.Op == classfile.GetField && isOutboxRow(r.Member.Owner)
	return readsRow || path.Base(r.Member.Owner) == "ConsumerRecord" && r.Member.Name == "value"
}

// instances returns the classes that a value of one of the project's types may have.
func (q *query) instances(r ref, declared *project.Class, f form) (found []Content) {
	classes := q.Instances(declared, q.module)
	if r.Op == classfile.New || slices.Equal(classes, []*project.Class{declared}) {
		return []Content{q.describe(r, declared)}
	}
	for _, source := range q.sources(r) {
		found = append(found, q.contents(source, f)...)
	}
	isVague := func(c Content) bool { return !c.isKnown() || c.IsGuessed }
	if found != nil && !slices.ContainsFunc(found, isVague) {
		return found
	}
	found = nil
	for _, class := range classes {
		c := q.describe(r, class)
		c.IsGuessed = class != declared
		found = append(found, c)
	}
	return orUnknown(found)
}

// describe reads the fields by which an object may name its event, or hold it.
func (q *query) describe(r ref, class *project.Class) Content {
	c := Content{Class: class}
	if c.TypeField = q.firstField(class, "eventType eventName type"); c.TypeField != "" {
		c.Type = q.storedText(r, c.TypeField)
	}
	if q.inEnvelope {
		return c
	}
	q.inEnvelope = true
	if c.InnerField = q.firstField(class, "payload data body detail event"); c.InnerField != "" {
		for _, value := range q.stored(r, c.InnerField) {
			c.Inner = append(c.Inner, q.contents(value, asInput)...)
		}
	}
	q.inEnvelope = false
	return c
}

func (q *query) firstField(class *project.Class, names string) string {
	for name := range strings.FieldsSeq(names) {
		if q.field(class, name) != nil {
			return name
		}
	}
	return ""
}

func (q *query) storedText(r ref, field string) string {
	if values := q.stored(r, field); len(values) == 1 {
		return q.text(values[0])
	}
	return ""
}

// carried returns what a library's value holds: a ProducerRecord, a message's builder, the bytes of a string.
func (q *query) carried(r ref, f form) []Content {
	owner := r.Member.Owner
	if r.Op == classfile.New {
		owner = r.typ
	}
	if isPipeline(owner) {
		return q.piped(r, f)
	}
	isMessage := flow.Mentions(path.Base(owner), "message record request entry options session event")
	if strings.HasPrefix(owner, "java/") || !isMessage {
		f = asText
	}
	var found []Content
	for _, call := range append([]*node{r.node}, r.uses...) {
		if !call.isCall() || q.busy[r.to(call)] {
			continue
		}
		q.busy[r.to(call)] = true
		if isMessage {
			q.noteTopics(r.to(call), call.Member.Name == "<init>" && path.Base(owner) == "ProducerRecord")
		}
		found = firstKnown(found, q.passed(r.to(call), f))
		if isChained := call == r.node && call.Op != classfile.Function; isChained {
			found = firstKnown(found, q.contents(r.to(call.operands[0]), f))
		}
		delete(q.busy, r.to(call))
	}
	return found
}

// built returns what a lambda without a result puts into a builder: to -> to.queue("paid").payload(event).
func (q *query) built(lambda ref, f form) (found []Content) {
	for _, callee := range q.enter(lambda) {
		for _, action := range callee.actions {
			if action.Op == classfile.Invoke && q.Class(action.Member.Owner, q.module) == nil {
				found = firstKnown(found, q.carried(ref{action, callee}, f))
			}
		}
	}
	return orUnknown(found)
}

// piped returns what a Mono or a Uni holds.
func (q *query) piped(stage ref, f form) []Content {
	keepsValue := flow.Mentions(stage.Member.Name, "do on filter retry timeout invoke")
	if keepsValue && stage.Op == classfile.Invoke {
		return q.contents(stage.to(stage.operands[0]), f)
	}
	return q.passed(stage, f)
}

// passed returns what the body among the arguments of a library's method holds.
func (q *query) passed(call ref, f form) (found []Content) {
	if flow.Mentions(call.Member.Name, "header headers key attribute attributes property properties metadata") {
		return nil
	}
	for _, argument := range bodies(call.node) {
		found = firstKnown(found, q.contents(call.to(argument), f))
	}
	return found
}

// bodies returns the arguments that may be the body of a message, the likeliest first. A generic value follows its key.
func bodies(call *node) (found []*node) {
	arguments, types := call.arguments()
	for i, argument := range slices.Backward(arguments) {
		switch {
		case types[i] == object:
			return []*node{argument}
		case !flow.Mentions(path.Base(types[i]), "callback processor correlation properties continuation"):
			found = append(found, argument)
		}
	}
	return found
}

// firstKnown returns the first answer unless only the second knows something.
func firstKnown(first, second []Content) []Content {
	if anyKnown(first) || !anyKnown(second) {
		return first
	}
	return second
}

// noteTopics notes the topic that a call gives to a message. With takesTopic, any string parameter may be one.
func (q *query) noteTopics(call ref, takesTopic bool) {
	arguments, types := call.arguments()
	isKafkaSend := call.Member.Name == "send" && strings.HasPrefix(call.Member.Owner, "org/springframework/kafka/")
	isKafkaRecord := call.Member.Name == "<init>" && call.Member.Owner == "org/apache/kafka/clients/producer/ProducerRecord"
	if (isKafkaSend || isKafkaRecord) && len(arguments) > 1 && types[0] == text {
		q.kafkaTopic = q.text(call.to(arguments[0]))
	}
	if len(arguments) == 2 && arguments[0].Text == "kafka_topic" { // setHeader(KafkaHeaders.TOPIC, …)
		q.addTopic(q.text(call.to(arguments[1])))
	}
	if !takesTopic && !flow.Mentions(call.Member.Name, "topic queue subject destination type") {
		return
	}
	for i, argument := range slices.Backward(arguments) { // a routing key says more than its exchange
		isBody := takesTopic && i == len(arguments)-1
		if types[i] == text && !isBody {
			q.addTopic(q.text(call.to(argument)))
		}
	}
}
