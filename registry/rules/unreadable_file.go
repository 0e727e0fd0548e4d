package rules

import "github.com/evctl/evctl"

// UnreadableFile reports: a schema file cannot be read.
var UnreadableFile = evctl.Rule{
	ID:       "registry/unreadable-file",
	Severity: evctl.Error,
	Doc: `A schema file cannot be read.

The file is over the size limit, is a symbolic link, or is missing from this clone.
A version that was not read cannot pass. Split the file, replace the link with the file, or fetch the missing history.`,
}
