//go:build evctl_json_only

package unenforced

import "github.com/evctl/evctl"

// hasProtovalidate finds nothing, because this build accepts no Protobuf record.
func hasProtovalidate(*evctl.Schema) bool { return false }
