package validate

import (
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/envelope/records"
	"github.com/evctl/evctl/internal/app/dump"
)

// jsonReader reads NDJSON, JSON arrays, dumps with wrappers, and Avro containers, which records.Open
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
	f.decoder = text
	if f.random != nil && records.IsPlain(f.random) {
		stream.Stored = f.random
	}
	dump.Attach(stream, text, f.maxBytes, f.wrappers)
	if f.subject.Subject == "" {
		stream.JSON = restorePartitions(f.Name, formatExt(f.Name) == ".avro")
	}
	return nil
}
