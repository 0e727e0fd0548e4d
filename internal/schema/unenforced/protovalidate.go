//go:build !evctl_json_only

package unenforced

import (
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

func hasProtovalidate(s *evctl.Schema) bool {
	if s.Format != evctl.Protobuf {
		return false
	}
	for path, imported := range s.Refs {
		definesRules := strings.HasSuffix(path, "validate/validate.proto")
		if !definesRules && usesRules(imported.Text) {
			return true
		}
	}
	return usesRules(s.Text)
}

func usesRules(text []byte) bool {
	return protobuf.MayHaveRules(text) && len(protobuf.Read(text).Rules) > 0
}
