package rules

import "github.com/evctl/evctl"

// VersionGap reports: the versions of a subject are not 1, 2, 3 without a gap.
var VersionGap = evctl.Rule{
	ID:       "registry/version-gap",
	Severity: evctl.Error,
	Doc: `A subject's versions are not numbered 1, 2, 3 without a gap.

A missing number means a lost version or a misnamed file. Number the files
consecutively from 1. Numbers that a remote registry has deleted are listed under gaps
in subject.yaml, which evctl registry pull writes. No file may have such a number.`,
}
