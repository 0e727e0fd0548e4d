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

// withAddress returns the abstract value of a message after v is assigned to one of its fields.
// Two assignments add a marker to the message's parts, which tells the rules where the message goes:
//
//	msg.Subject = cfg.Subject // NATS, from a field or a parameter: note.Subject
//	input.PhoneNumber = phone // SNS, so the message is an SMS: note.Phone
//
// The marker becomes the first part, because parts beyond maxParts are dropped.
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
