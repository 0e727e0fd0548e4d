package subjects

import (
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/payloads"
	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/text"
)

// Advice returns the lines in which init lists the payloads without a schema: a command for
// each type that FromType takes, and the positions of the others.
func Advice(cfg *config.Config, files fs.FS, lacks []payloads.Lack) (lines []string) {
	var names, commands, others []string
	for _, lack := range lacks {
		if lack.Shape.Type != "" {
			names = append(names, lastName(lack.Shape.Type))
		}
	}
	var all []declaration
	if names != nil {
		all = declarations(cfg, files, names...)
	}
	for _, lack := range lacks {
		if goType := spellingOf(lack, all); goType != "" {
			commands = append(commands, fmt.Sprintf("  evctl registry new %s --from-type %s", lack.Subject, shellWord(goType)))
		} else {
			others = append(others, lack.Payload.Position.String())
		}
	}
	if commands != nil {
		lines = append([]string{"published Go types without a schema; each command writes one:"}, commands...)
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

var plainWord = regexp.MustCompile(`^[\w./-]+$`)

// shellWord quotes a word for a POSIX shell, if it needs quotes.
func shellWord(word string) string {
	if plainWord.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}
