package validate

import (
	"errors"
	"slices"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/syntax/frames"
)

// The limits of the names that a pipeRequest remembers.
const (
	maxNames     = 4096
	maxNameBytes = 256
)

// A pipeRequest is the last record that came through the pipe. It refers to the frame's bytes,
// and reuses its memory for the next record.
type pipeRequest struct {
	topic   string
	value   []byte
	key     frames.Field
	headers []envelope.Header

	fields []frames.Field
	names  map[string]string // of topics and headers
}

func (r *pipeRequest) parse(frame []byte) (err error) {
	if r.fields, err = frames.Split(r.fields[:0], frame); err != nil {
		return err
	}
	if len(r.fields) < 3 || len(r.fields)%2 == 0 {
		return errors.New("want a topic, a value, a key, and the name and value of each header")
	}
	topic, value, key, headers := r.fields[0], r.fields[1], r.fields[2], r.fields[3:]
	isUnknown := func(f frames.Field) bool { return f.Unknown }
	if topic.Unknown || value.Unknown || slices.ContainsFunc(headers, isUnknown) {
		return errors.New("only the key may have the length -2")
	}
	r.topic, r.value, r.key, r.headers = r.name(topic.Bytes), value.Bytes, key, r.headers[:0]
	for header := range slices.Chunk(headers, 2) {
		r.headers = append(r.headers, envelope.Header{Key: r.name(header[0].Bytes), Value: header[1].Bytes})
	}
	return nil
}

// name converts bytes to a string, and allocates only for a new name.
func (r *pipeRequest) name(text []byte) string {
	if name, ok := r.names[string(text)]; ok {
		return name
	}
	if r.names == nil || len(r.names) == maxNames {
		r.names = map[string]string{}
	}
	name := string(text)
	if len(name) <= maxNameBytes {
		r.names[name] = name
	}
	return name
}
