package coverage

import (
	"errors"
	"io/fs"
	"slices"

	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/yamldoc"
)

// unmatchedPaths returns the configured paths that match no file. A hook does not report
// them, since the files may not be staged yet.
func (c *classifier) unmatchedPaths() []check.Gap {
	var gaps []check.Gap
	add := func(family, glob string, keys ...any) {
		if at := c.Policy.Config.Position(keys...); at != c.Policy.Config.Position() && !c.Change.Staged {
			cause, isWarning := "the path matches no file", family == "compat" // the search finds schemas anyway
			if _, err := fs.Stat(c.Change.Head.Files, glob); confined.Refused(err) {
				cause, isWarning = err.Error(), false
			}
			gaps = append(gaps, check.Gap{File: glob, At: at, Family: family, Cause: cause, Remedy: "correct the path; remove the entry only if its files were deleted", Unchanged: isWarning})
		}
	}
	for _, i := range c.Registries.Head.Unmatched() {
		isOld := c.Registries.Ancestor == nil || slices.Contains(c.Registries.Ancestor.Unmatched(), i)
		if c.Scope.All || c.Policy.ConfigChanged || !isOld {
			add("compat", c.Policy.Config.Schemas[i].Path, "schemas", i, "path")
		}
	}
	for i, glob := range c.Policy.Config.Envelope.Events {
		if files, err := discover.Glob(c.Change.Head.Files, []string{glob}); err == nil && len(files) == 0 {
			add("envelope", glob, "envelope", "events", i)
		}
	}
	return gaps
}

// checkQuarantine reads the quarantine list. A list that cannot be read is a gap, and only
// a warning for a change that touches neither the list nor the configuration.
func (c *classifier) checkQuarantine() []check.Gap {
	file := c.Policy.Config.Org.Quarantine
	if file == "" || !c.Scope.Rules.Family("envelope") {
		return nil
	}
	touched := c.Scope.All || c.Change.Paths[file] || c.Change.Paths[change.LinkTarget(c.Change.Head.Files, file)] || c.Policy.ConfigChanged
	list, err := quarantine.Read(c.Change.Head.Files, file)
	if fault := (*yamldoc.Error)(nil); errors.As(err, &fault) {
		at := fault.Position
		if !change.Exists(c.Change.Head.Files, file) {
			at = c.Policy.Config.Position("org", "quarantine")
		}
		return []check.Gap{{File: file, At: at, Family: "envelope", Cause: fault.Message, Unchanged: !touched,
			Remedy: "evctl validate and evctl replay need this list; evctl schema quarantine prints its JSON Schema"}}
	}
	if touched {
		c.out.Families.Saw("envelope", "quarantined", len(list.Entries()))
	}
	return nil
}
