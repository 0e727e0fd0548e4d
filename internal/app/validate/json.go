package validate

import (
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
)

// jsonReader reads NDJSON, JSON arrays, and Avro containers, which records.Open
// converts to NDJSON. Each may be compressed.
type jsonReader struct{}

func (jsonReader) extensions(MessageType) []string {
	return []string{".ndjson", ".jsonl", ".json", ".avro"}
}

func (jsonReader) accepts(*inputFile) bool { return true }

func (jsonReader) attach(f *inputFile, stream *envelope.Stream) error {
	text, err := records.Open(f.sequential)
	if err != nil {
		return err
	}
	f.decoder, stream.Reader = text, text
	if f.random != nil && records.IsPlain(f.random) {
		stream.Stored = f.random
	}
	return nil
}
