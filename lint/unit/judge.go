package unit

import (
	"path/filepath"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint/link"
)

// judge analyses a unit: the one package that go vet passes to this process. It writes the unit's facts,
// which are the summaries that its importers need. It returns the findings of the wanted rules in the unit's own files.
func (c *config) judge(wanted selection) ([]evctl.Finding, error) {
	if !c.needsAnalysis() {
		return nil, c.writeFacts(nil) // most units are dependencies, and are not parsed
	}
	known, err := c.facts()
	if err != nil && c.SucceedOnTypecheckFailure {
		return nil, c.writeFacts(nil)
	}
	if err != nil {
		return nil, err
	}
	if err := c.writeFacts(known); err != nil {
		return nil, err
	}
	wantsOnlyFacts := c.VetxOnly
	hasOnlyTests := len(c.sources()) == 0
	if wantsOnlyFacts || hasOnlyTests {
		return nil, nil
	}
	return slices.DeleteFunc(known.Judge(c.Dir, link.Medium), func(f evctl.Finding) bool { return !wanted.has(f.Rule) }), nil
}

// facts returns the summaries of the unit and of its imports.
func (c *config) facts() (Facts, error) {
	known, err := c.readFacts()
	if err != nil {
		return nil, err
	}
	files := c.sources()
	if len(files) == 0 {
		return known, nil
	}
	p, err := c.check(files)
	if err != nil {
		return nil, err
	}
	p.Own = func(path string) bool { return known[path] != nil || c.inModule(path) }
	return known, known.Add(p)
}

// isInFolder reports whether a position is in a folder, and not in a subfolder.
func isInFolder(p evctl.Position, folder string) bool {
	return filepath.Dir(filepath.FromSlash(p.File)) == folder
}
