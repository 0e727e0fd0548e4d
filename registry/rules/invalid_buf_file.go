package rules

import "github.com/evctl/evctl"

// InvalidBufFile reports: a buf.yaml or buf.work.yaml cannot be understood.
var InvalidBufFile = evctl.Rule{
	ID:       "registry/invalid-buf-file",
	Severity: evctl.Warning,
	Doc: `A buf.yaml or buf.work.yaml is not valid.

Protobuf imports count from the modules that these files list. Without them an import
resolves to the nearest file whose path ends in it, which may be another file than buf
reads. Correct the file.`,
}
