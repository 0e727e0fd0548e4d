package servicecheck

import (
	"io/fs"
	"os"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// repeatedPublish reports whether a finding is about an old consumer that repeats the outbox insert
// of a function that had a dual write. A redelivery repeated the former publish too.
func (c checker) repeatedPublish(f evctl.Finding, function string) bool {
	isInsert := func(step evctl.Related) bool { return strings.Contains(strings.ToLower(step.Message), "outbox") }
	if f.Rule != lintrules.ConsumerWithoutDedup.ID || !slices.ContainsFunc(f.Related, isInsert) {
		return false
	}
	callsFunction := func(step evctl.Related) bool {
		_, name, _ := strings.Cut(step.Message, ".") // calls PACKAGE.NAME
		return strings.HasSuffix(function, "."+name)
	}
	return f.Subject == function || slices.ContainsFunc(f.Related, callsFunction) && c.isOldLine(f.Position)
}

// isOldLine reports whether the change adds no copy of a line to its file.
func (c checker) isOldLine(at evctl.Position) bool {
	analysed := os.DirFS(c.Policy.Config.Root) // lint reads the work tree, not its merge with the base branch
	if c.Change.Staged {
		analysed = c.Change.Head.Files
	}
	now, err := fs.ReadFile(analysed, at.File)
	lines := strings.Split(string(now), "\n")
	if err != nil || at.Line < 1 || at.Line > len(lines) {
		return false
	}
	line := strings.TrimSpace(lines[at.Line-1])
	was, _ := fs.ReadFile(c.Change.Ancestor.Files, at.File) // an added file has no old line
	return strings.Count(string(now), line) <= strings.Count(string(was), line)
}
