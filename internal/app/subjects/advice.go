package subjects

import (
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/text"
)

// Advice returns the lines in which init lists the payloads without a schema: a command for
// each type that FromType takes, and the positions of the others.
func Advice(cfg *config.Config, files fs.FS, lacks []payloads.Lack) (lines []string) {
	var names, commands, envelopes, others []string
	for _, lack := range lacks {
		if lack.Shape.Type != "" {
			names = appendNew(names, lastName(lack.Shape.Type))
		}
	}
	var all []declaration
	if names != nil {
		all = declarations(cfg, files, names...)
	}
	for _, lack := range lacks {
		if goType := spellingOf(lack, all); goType != "" {
			commands = appendNew(commands, fmt.Sprintf("  evctl registry new %s --from-type %s", lack.Subject, sources.ShellWord(goType)))
			envelopes = appendNew(envelopes, lack.Envelope)
		} else {
			others = append(others, lack.Payload.Position.String())
		}
	}
	if commands != nil {
		lines = append([]string{"published Go types without a schema; each command writes one:"}, commands...)
	}
	if envelopes != nil {
		lines = append(lines, "these schemas do not cover your envelope, so a renamed field passes in "+strings.Join(envelopes, ", "))
	}
	if others != nil {
		lines = append(lines, "published without a schema, and not as the JSON of a named type of this project:")
		for _, position := range text.Shorten(slices.Compact(others), "places") {
			lines = append(lines, "  "+position)
		}
	}
	return lines
}

// spellingOf returns the value of --from-type for a payload, or "".
func spellingOf(lack payloads.Lack, all []declaration) string {
	matches := spelled(all, lack.Shape.Type)
	for _, d := range matches {
		holdsField := slices.ContainsFunc(lack.Shape.Fields, func(f codefacts.Field) bool { return f.Position.File == d.file })
		mayBeBinary := d.generated && lack.Payload.Unknown != ""
		if (len(matches) == 1 || holdsField) && !mayBeBinary {
			return d.spelling(all)
		}
	}
	return ""
}

// appendNew appends an item unless the item is empty or in the list.
func appendNew(list []string, item string) []string {
	if item == "" || slices.Contains(list, item) {
		return list
	}
	return append(list, item)
}
