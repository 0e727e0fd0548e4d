package rules

import "github.com/evctl/evctl"

// Drift reports: git and the remote registry disagree about what is published.
var Drift = evctl.Rule{
	ID:       "registry/drift",
	Severity: evctl.Error,
	Doc: `Git and the remote registry disagree about what is published.

Versions are matched by content, whatever their numbers. The registry has a version
that is newer than all that it shares with git, so producers may use a contract that
nobody reviewed. That is a warning, and an error if git has other content under the same
number. Add the version to git, or delete it from the registry. Older versions that one
side lacks are not drift, nor are versions that wait to be registered.

It is also a warning if no push can make git's latest version the registry's: after a
rollback to earlier content, or after the registry has deleted that version.

A version file that the registry would give another number is reported too, since events
name a version by its number. That is an error if the numbers agreed until then. Give the
file the name that the finding says, and list the numbers that it skips under gaps.

A wrong number is only a warning before a subject's first push, after an accepted edit, and
after AWS Glue has refused an accepted break. In Glue, a refused version uses up its number.

If the registry has soft-deleted git's latest version, add a version with the content that
producers should use. If an accepted change edited or removed the registry's latest version,
the finding prints the command that deletes that version.

## A rollback

A registry does not store the same schema twice in a subject. If version 3 is the same as version 1, the registry's latest
version remains 2, and producers keep writing version 2.
` + "`evctl registry push`" + ` exits with 1 until you do one of these:

- Make version 3 differ from version 1, for example by a description. After the merge, that edit needs ` + "`evctl accept`" + `.
- Soft-delete version 1 with the command that ` + "`push`" + ` prints, and push again. AWS Glue cannot do this.

A new version 4 would not help, because the registry would give it the number 3.`,
}
