//go:build !evctl_json_only

package embedded

import "github.com/evctl/evctl/internal/schema/resolve/parsers"

// linkedParsers are the parsers that this build carries.
type linkedParsers = parsers.All
