package rules

import "github.com/evctl/evctl"

// OffsetsSkipped is the rule envelope/offsets-skipped.
var OffsetsSkipped = evctl.Rule{
	ID:       "envelope/offsets-skipped",
	Severity: evctl.Warning,
	Doc: `An archive has no record for some offsets or for a partition, and does not say why.

A sink names a file by its first offset only. If the file before it ends earlier, or a file has a gap, a file may be lost. Transaction markers,
compaction and skipped tombstones leave the same trace, and a partition without records has no file. Compare with the topic
or the bucket's log. If the topic is transactional or compacted, turn the rule off: envelope/version-gap still reports a
lost event between two others of its aggregate.`,
}
