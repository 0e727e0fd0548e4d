package effects

import (
	"strings"

	"github.com/evctl/evctl/lint/internal/note"
)

// The fields of libraries that hold the address of a message.
const (
	natsSubject    = "github.com/nats-io/nats.go.Msg.Subject"
	snsPhoneSuffix = "/sns.PublishInput.PhoneNumber"
)

// withAddress returns a message after the assignment of v to one of its fields. The result has
// a marker among its parts if the message became an SMS, or got a subject from a field or a
// parameter. The marker comes first, so that the limit on parts keeps it.
func withAddress(message Value, field string, v Value) Value {
	var marker Value
	comesFromOutside := v.Kind == Field || v.Kind == Param
	switch {
	case field == natsSubject && comesFromOutside:
		marker = Value{Kind: Field, Text: note.Subject, Parts: []Value{v.truncated(0)}}
	case strings.HasSuffix(field, snsPhoneSuffix):
		marker = Value{Kind: Field, Text: note.Phone}
	default:
		return message
	}
	message.Parts = append([]Value{marker}, message.Parts...)
	return message
}
