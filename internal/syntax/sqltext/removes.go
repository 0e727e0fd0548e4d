package sqltext

import (
	"regexp"
	"strings"
)

// Normalize returns SQL in lower case, without comments and identifier quotes,
// and with single spaces. It does not treat strings apart.
func Normalize(text string) string {
	var b strings.Builder
	for i := 0; i < len(text); {
		switch rest := text[i:]; {
		case strings.HasPrefix(rest, "--"):
			b.WriteByte(' ')
			i += upTo(rest, "\n")
		case strings.HasPrefix(rest, "/*"):
			b.WriteByte(' ')
			i += upTo(rest, "*/")
		case rest[0] == '"' || rest[0] == '`':
			i++
		default:
			b.WriteByte(rest[0])
			i++
		}
	}
	return strings.Join(strings.Fields(strings.ToLower(b.String())), " ")
}

// Removes reports whether SQL text, or a procedure or job that it defines, deletes
// rows of a table or drops its partitions. A dropped table whose name is computed
// counts as a partition; dropping the table itself, as a down migration does, does not.
func Removes(text, table string) bool {
	name := `(?:\w+\.)?` + regexp.QuoteMeta(table)
	return regexp.MustCompile(`\b(?:delete from|truncate(?: table)?) (?:only )?` + name + `\b` +
		`|\b` + name + ` (?:detach|drop) partition\b` +
		`|\bdrop table (?:if exists )?(?:` + name + `_\w*[\d%\x00]|[%\x00'])` +
		`|\bpart_config\b[^;]*\bretention\b[^;]*\b` + name + `\b` +
		`|\b(?:drop_partition\w*|drop_chunks|add_retention_policy) ?\( ?'` + name + `\b`).MatchString(Normalize(text))
}
