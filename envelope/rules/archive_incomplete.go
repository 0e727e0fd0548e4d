package rules

import "github.com/evctl/evctl"

// ArchiveIncomplete is the rule envelope/archive-incomplete.
var ArchiveIncomplete = evctl.Rule{
	ID:       "envelope/archive-incomplete",
	Severity: evctl.Error,
	Doc: `A file of an archive is missing, cannot be read, or belongs to another topic.

The events of such a file cannot be checked or replayed. The names that evctl archive writes show which offsets are missing.
Restore the file from a backup or an earlier version of the object. If the topic still has the offsets, remove a damaged
file and run evctl archive again. Keep the files of a topic that was created again in a folder of their own.

The rule also reports a missing .keys or .headers file of Confluent's sink, if an earlier file has one. After a damaged
file, evctl still checks the other files, and exits with 3.`,
}
