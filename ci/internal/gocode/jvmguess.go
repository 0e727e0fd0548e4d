package gocode

import (
	"bytes"
	"context"
	"reflect"
	"regexp"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/change"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/jvmtext"
	"github.com/evctl/evctl/lint/jvm"
	lintrules "github.com/evctl/evctl/lint/rules"
)

// A jvmGuess supplies the findings of the base branch, which has no class files.
// The guess: the base branch has a finding unless the change edits an input of that finding.
type jvmGuess struct {
	change *change.Change
	edited map[string]bool // the changed files, without the sources in which only comments differ
	// losesModulith says that a build may have lost Spring Modulith's registry, which makes listeners safe in any file.
	losesModulith bool
}

func newJVMGuess(c *change.Change) jvmGuess {
	g := jvmGuess{change: c, edited: map[string]bool{}}
	for file := range c.Paths {
		g.edited[file] = true
		if !isJVMInput(file) {
			continue
		}
		now, before := discover.Read(c.Head.Files, file), discover.Read(c.Ancestor.Files, file)
		if !jvm.IsBuildFile(file) {
			g.edited[file] = len(before) == 0 || !jvmtext.SameCode(string(now), string(before))
		} else if name := []byte("modulith"); bytes.Count(now, name) < bytes.Count(before, name) {
			g.losesModulith = true
		}
	}
	return g
}

// hasFinding guesses for a finding about calls. Its inputs are the files of its call chains.
// The inputs of a doubt are only the lines of its chains, and the annotations of their files.
func (g jvmGuess) hasFinding(f evctl.Finding) bool {
	isEdited := func(r evctl.Related) bool { return g.edited[r.File] }
	if f.Rule == lintrules.Undecided.ID && len(f.Related) > 0 {
		isEdited = func(r evctl.Related) bool { return g.edited[r.File] && g.editsCall(r.Position) }
	}
	return !isEdited(evctl.Related{Position: f.Position}) && !slices.ContainsFunc(f.Related, isEdited) && !g.losesModulith
}

// annotated matches an annotation or a directive, with the head of the declaration that follows.
var annotated = regexp.MustCompile(`(@([a-z]+\.)*[A-Z]|evctl:)[^{;]*`)

// editsCall reports whether the change writes or copies the line of a call, or edits the annotations of its file.
func (g jvmGuess) editsCall(at evctl.Position) bool {
	now, before := discover.Read(g.change.Head.Files, at.File), discover.Read(g.change.Ancestor.Files, at.File)
	line := trimmedLine(now, at.Line)
	isWritten := line == nil || bytes.Count(now, line) > bytes.Count(before, line)
	return isWritten || !slices.EqualFunc(annotated.FindAllString(string(now), -1), annotated.FindAllString(string(before), -1), jvmtext.SameCode)
}

// hasPayloadFinding guesses for a finding that a payload has in its present and its former shape, under an
// unchanged schema. Its inputs are the code that the former shape does not show.
func (g jvmGuess) hasPayloadFinding(f evctl.Finding, now, before codefacts.Payload) bool {
	if now.Doubt != "" || g.isNewLine(now.Position) { // the former shape is unknown, or was not sent here
		return false
	}
	if f.Rule == lintrules.Undecided.ID { // nothing has checked an edit of the shape
		return reflect.DeepEqual(now, before)
	}
	return !slices.ContainsFunc(now.Via, func(at evctl.Position) bool {
		// Via holds calls, and classes without a line. The former shape shows the names of a class, but not its types.
		isInput := at.Line > 0 || !payloads.IsAboutName(f)
		return isInput && g.edited[at.File]
	})
}

// isNewLine reports whether the change has written a line of a source.
func (g jvmGuess) isNewLine(at evctl.Position) bool {
	if !g.edited[at.File] {
		return false
	}
	line := trimmedLine(discover.Read(g.change.Head.Files, at.File), at.Line)
	return line == nil || !bytes.Contains(discover.Read(g.change.Ancestor.Files, at.File), line)
}

// trimmedLine returns a line of a source, or nil if the line is missing or blank.
func trimmedLine(source []byte, number int) []byte {
	lines := bytes.Split(source, []byte("\n"))
	if number < 1 || number > len(lines) {
		return nil
	}
	return bytes.TrimSpace(lines[number-1])
}

// guessedJVM returns the base findings that lintJVM has guessed, and hands them to the check of services.
func (l linter) guessedJVM(context.Context) ([]evctl.Finding, error) {
	code := &l.out.Code.JVM
	code.Findings = code.Base
	return slices.Clone(code.Base), nil
}
