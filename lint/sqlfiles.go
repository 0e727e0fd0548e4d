package lint

import (
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/syntax/sqltext"
	"github.com/evctl/evctl/lint/rules"
)

// withoutEmptied drops false findings of [rules.OutboxNeverEmptied]. That rule sees only Go code, but a SQL
// file under root may remove the rows of the outbox table. A file that cannot be read drops no finding.
func withoutEmptied(findings []evctl.Finding, root string) []evctl.Finding {
	applies := func(f evctl.Finding) bool { return f.Rule == rules.OutboxNeverEmptied.ID }
	if !slices.ContainsFunc(findings, applies) {
		return findings
	}
	_ = filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil: // the walk goes on without this entry, and so never fails
		case d.IsDir() && name != root && slices.Contains([]string{".git", "vendor", "node_modules", "testdata"}, d.Name()):
			return fs.SkipDir
		case d.Type().IsRegular() && strings.EqualFold(filepath.Ext(name), ".sql"):
			text, _ := confined.ReadFile(root, name) // an empty text removes no rows
			findings = slices.DeleteFunc(findings, func(f evctl.Finding) bool {
				table := f.Path // the rule puts the name of the table there
				return applies(f) && sqltext.Removes(string(text), table)
			})
		}
		return nil
	})
	return findings
}
