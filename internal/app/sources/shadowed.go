package sources

import (
	"fmt"
	"slices"
	"strings"

	"github.com/bmatcuk/doublestar/v4"

	"github.com/evctl/evctl/ci/config"
)

// ShadowedLayouts describes each entry of schemas that has no effect, because an earlier entry takes its files.
func ShadowedLayouts(cfg *config.Config) (notes []string) {
	wildcards := strings.NewReplacer("{subject}", "*", "{subject...}", "**/*")
	paths := map[string]bool{}
	var globs []string
	for i, layout := range cfg.Schemas {
		isLiteral := !strings.ContainsAny(layout.Path, "*?[{")
		matches := func(glob string) bool { return doublestar.MatchUnvalidated(glob, layout.Path) }
		if paths[layout.Path] || isLiteral && slices.ContainsFunc(globs, matches) {
			advice := "remove the entry, or move it up"
			if layout.Message != "" {
				advice = "remove the entry, and use the message's full name with --subject or as a topic's subject"
			}
			notes = append(notes, fmt.Sprintf("%s: the entry has no effect, because an earlier entry matches %s: %s", cfg.Position("schemas", i, "path"), layout.Path, advice))
		}
		glob := wildcards.Replace(layout.Path)
		if layout.Subject == "" && glob == layout.Path { // such an entry takes only AsyncAPI documents
			continue
		}
		paths[layout.Path] = true
		if !isLiteral {
			globs = append(globs, glob)
		}
	}
	return notes
}
