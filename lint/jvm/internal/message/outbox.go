package message

import (
	"path"
	"strings"

	"github.com/evctl/evctl/lint/jvm/internal/classfile"
	"github.com/evctl/evctl/lint/jvm/internal/flow"
)

// This file reads the message in an outbox row: an entity, or the arguments of an SQL statement.

// isOutboxRow reports whether a class is named like the entity of an outbox.
func isOutboxRow(class string) bool {
	name := path.Base(class)
	return flow.Mentions(name, "outbox") && !flow.Mentions(name, "service publisher relay repository processor properties writer")
}

// rowContents returns what a database call stores in an outbox. It returns nothing for any other call,
// and for a row that the code only updates.
func (q *query) rowContents(call ref) []Content {
	for _, operand := range call.toEach(call.operands) {
		if class := q.Class(operand.typ, q.module); class != nil && isOutboxRow(class.Name) {
			return q.entityContents(operand)
		}
		statement := strings.ToLower(operand.Text)
		if operand.Op == classfile.String && strings.Contains(statement, "insert") && strings.Contains(statement, "outbox") {
			return q.statementContents(call)
		}
	}
	return nil
}

// entityContents returns the body of a row, and notes its event type and its destination as topics.
func (q *query) entityContents(row ref) (found []Content) {
	class := q.Class(row.typ, q.module)
	for _, value := range q.stored(row, q.firstField(class, "payload body data content message eventData eventPayload json event")) {
		found = append(found, q.contents(value, asObject)...)
	}
	for field := range strings.FieldsSeq("eventType eventName type topic destination routingKey") {
		if q.field(class, field) != nil {
			q.addTopic(q.storedText(row, field))
		}
	}
	return found
}

// statementContents returns the JSON among the arguments of a statement, and notes each constant there as a topic.
func (q *query) statementContents(call ref) (found []Content) {
	arguments, _ := call.arguments()
	for _, argument := range arguments[min(1, len(arguments)):] {
		for _, value := range call.toEach(argument.spread()) {
			found = firstKnown(found, q.contents(value, asText))
			q.addTopic(q.text(value))
		}
	}
	return orUnknown(found)
}
