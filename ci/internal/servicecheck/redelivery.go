package servicecheck

import (
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/files/confined"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// repeatedPublish reports whether a finding is about an old consumer that reaches the code of a
// former dual write. A redelivery repeated that publish too.
func (c checker) repeatedPublish(f evctl.Finding, dualWrite verdict.Verdict) bool {
	if f.Rule != lintrules.ConsumerWithoutDedup.ID {
		return false
	}
	if f.Subject == dualWrite.Item {
		return true
	}
	inSameFile := func(step evctl.Related) bool { return step.Position.File == dualWrite.Position.File }
	return slices.ContainsFunc(f.Related, inSameFile) && c.isOldLine(f.Position)
}

// isOldLine reports whether the change adds no copy of a line to its file.
func (c checker) isOldLine(at evctl.Position) bool {
	var analysed fs.FS = confined.Dir(c.Policy.Config.Root) // lint reads the work tree, not its merge with the base branch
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
