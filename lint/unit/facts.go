package unit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/lint"
	"github.com/evctl/evctl/lint/catalog"
	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/link"
	"github.com/evctl/evctl/lint/load"
	"github.com/evctl/evctl/lint/rules"
)

// Facts are the summaries of one package and of all packages of the repository that it imports,
// directly or not. The key is the import path.
type Facts map[string]*effects.Package

// Add summarizes a package. The facts must already hold the package's imports, and
// p.Own must tell which packages belong to the repository.
func (f Facts) Add(p *load.Package, sinks ...catalog.Entry) error {
	known, err := catalog.Default()
	if err != nil {
		return err
	}
	f[p.Path] = effects.Summarize(p, effects.Config{Catalog: known.With(sinks...), Own: p.Own, File: filepath.ToSlash, Sinks: sinks})
	return nil
}

// Judge returns the findings in the package of a folder. File names are absolute, with slashes.
//
// A driver fails on any finding, so Judge leaves out hints, and findings with an exception or an
// ignore directive, which evctl lint judges. It also leaves out the rules that need the whole program.
func (f Facts) Judge(folder string, least link.Confidence) []evctl.Finding {
	found := lint.Judge(link.Join(f.packages()), least)
	needWholeProgram := []string{rules.UnusedIgnore.ID, rules.OutboxNeverEmptied.ID, rules.Undecided.ID}
	return slices.DeleteFunc(found, func(finding evctl.Finding) bool {
		isHint := finding.Severity < evctl.Warning
		isWaived := finding.Exempt != "" || finding.Ignore != nil
		return isHint || isWaived || slices.Contains(needWholeProgram, finding.Rule) || !isInFolder(finding.Position, folder)
	})
}

// packages returns the summaries, sorted by import path.
func (f Facts) packages() []*effects.Package {
	var out []*effects.Package
	for _, p := range f {
		out = append(out, p)
	}
	slices.SortFunc(out, func(a, b *effects.Package) int { return strings.Compare(a.Path, b.Path) })
	return out
}

// readFacts joins the fact files of the direct imports. Each file also holds the facts of
// the indirect imports. An empty file belongs to a package outside the work tree.
func (c *config) readFacts() (Facts, error) {
	all := Facts{}
	for _, name := range c.PackageVetx {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		if len(text) == 0 {
			continue
		}
		var packages []*effects.Package
		if err := json.Unmarshal(text, &packages); err != nil {
			return nil, fmt.Errorf("parse facts %s: %w", name, err)
		}
		for _, p := range packages {
			all[p.Path] = p
		}
	}
	return all, nil
}

// writeFacts writes the fact file for the unit's importers. Without facts, the file is empty.
func (c *config) writeFacts(f Facts) error {
	if c.VetxOutput == "" {
		return nil
	}
	var text bytes.Buffer
	if len(f) > 0 {
		if err := json.NewEncoder(&text).Encode(f.packages()); err != nil {
			return fmt.Errorf("write facts of %s: %w", c.ImportPath, err)
		}
	}
	return os.WriteFile(c.VetxOutput, text.Bytes(), 0o600)
}
