package engine

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/schema/discover"
	lintrules "github.com/evctl/evctl/lint/rules"
)

var (
	effectDirective  = regexp.MustCompile(`(?m)^\s*//evctl:(publish|outbox|store)\s*$`)
	workingDirective = regexp.MustCompile(`^//(go:|line |evctl:(publish|outbox|store|ignore|event)\b)`)
)

// declarations holds the added lines of each Go file in which a change only declares effects.
// Such a directive describes old code, as lint.sinks does, so the base branch is checked with it.
type declarations map[string][]int

func addedDeclarations(c *change.Change) declarations {
	declared := declarations{}
	for file := range c.Paths {
		if path.Ext(file) != ".go" {
			continue
		}
		now := discover.ReadText(c.Head.Files, file)
		if !effectDirective.Match(now) {
			continue
		}
		was := discover.ReadText(c.Ancestor.Files, file)
		if lines := addedComments(string(was), string(now)); len(lines) > 0 {
			declared[file] = lines
		}
	}
	return declared
}

// onAncestor returns the code that a change started from, with the declarations.
func (d declarations) onAncestor(c *change.Change) fs.FS {
	if len(d) == 0 {
		return c.Ancestor.Files
	}
	files := change.NewOverlay(c.Ancestor.Files, c.Head.Files)
	for file := range d {
		files.Take(file)
	}
	return files
}

// addedComments returns the numbers of the added lines, or nil unless the edit adds an effect
// directive and otherwise touches only prose.
func addedComments(was, now string) (added []int) {
	old := strings.Split(was, "\n")
	declares := false
	for i, line := range strings.Split(now, "\n") {
		skipped := slices.IndexFunc(old, func(other string) bool { return other == line || !isProse(other) })
		switch {
		case skipped >= 0 && old[skipped] == line:
			old = old[skipped+1:]
			continue
		case effectDirective.MatchString(line):
			declares = true
		case !isProse(line):
			return nil
		}
		added = append(added, i+1)
	}
	if removed := slices.DeleteFunc(old, isProse); !declares || len(removed) > 0 {
		return nil
	}
	return added
}

// isProse reports whether a line is empty or a comment without effect, such as a misspelled directive.
func isProse(line string) bool {
	line = strings.TrimSpace(line)
	return line == "" || strings.HasPrefix(line, "//") && !workingDirective.MatchString(line)
}

// isFaultOf reports whether a finding is about an added directive itself, for which the change answers.
func (d declarations) isFaultOf(f evctl.Finding) bool {
	return f.Rule == lintrules.BadDirective.ID && slices.Contains(d[f.Position.File], f.Position.Line)
}
