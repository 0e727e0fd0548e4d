package schematext

import (
	"context"
	"encoding/base64"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
)

// AsKarapaceStores returns the text that Karapace keeps of a submitted schema, if Karapace loses a
// part of it: the earlier of two JSON members with one name, or the mark of a descriptor's map
// entries. Neither changes how an event is decoded.
func AsKarapaceStores(ctx context.Context, s *evctl.Schema) (text string, differs bool) {
	if s.Format != evctl.Protobuf {
		kept, differs := jsondoc.KeepLast(s.Text)
		return string(kept), differs
	}
	var file descriptorpb.FileDescriptorProto
	data, err := base64.StdEncoding.DecodeString(strings.TrimSpace(string(s.Text)))
	if err != nil || proto.Unmarshal(data, &file) != nil || !unmarkEntries(file.MessageType) {
		return "", false
	}
	if data, err = proto.Marshal(&file); err == nil {
		s, err = AsSent(ctx, withText(s, base64.StdEncoding.EncodeToString(data)), false)
	}
	if err != nil {
		return "", false
	}
	return string(s.Text), true
}

// unmarkEntries makes the entries of maps plain messages, and reports whether there are any.
func unmarkEntries(messages []*descriptorpb.DescriptorProto) (found bool) {
	for _, m := range messages {
		if m.GetOptions().GetMapEntry() {
			m.Options, found = nil, true
		}
		found = unmarkEntries(m.NestedType) || found
	}
	return found
}
