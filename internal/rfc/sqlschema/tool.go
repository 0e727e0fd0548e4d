package sqlschema

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// A tool is what applies the migrations of one folder.
type tool struct {
	flyway, sqitch bool
	markers        []markers // those that the files use
	ambiguous      bool      // the files point to several tools
}

// markers are the comments with which one tool divides a file.
type markers struct {
	up, down *regexp.Regexp
	plain    bool // they read like ordinary comments, so count only in pairs and without signs of another tool
}

func knownMarkers() []markers {
	of := func(up, down string) markers {
		return markers{up: regexp.MustCompile(`(?i)^(?:` + up + `)`), down: regexp.MustCompile(`(?i)^(?:` + down + `)`)}
	}
	nodePgMigrate := of(`--\s*up migration$`, `--\s*down migration$`)
	nodePgMigrate.plain = true
	const none = `$` // a comment is never empty
	return []markers{
		of(`--\s*\+goose\s+up\b`, `--\s*\+goose\s+down\b`),
		of(`--\s*\+migrate\s+up\b`, `--\s*\+migrate\s+down\b`), // sql-migrate
		of(`--\s*migrate:up\b`, `--\s*migrate:down\b`),         // dbmate
		of(`(--|# ---)\s*!ups\b`, `(--|# ---)\s*!downs\b`),     // Play
		of(none, `--\s*//\s*@undo`),                            // MyBatis
		of(none, `--+\s*create above / drop below`),            // tern
		of(`-- (atlas:txtar|migration\.sql --$)`, `-- (down|checks[\w/]*)\.sql --$`),
		nodePgMigrate,
	}
}

// commentOf returns a line without its white space if the line is a comment, and otherwise "".
func commentOf(line string) string {
	if line = strings.TrimSpace(line); strings.HasPrefix(line, "--") || strings.HasPrefix(line, "#") {
		return line
	}
	return ""
}

func hasComment(text string, marker *regexp.Regexp) bool {
	for line := range strings.Lines(text) {
		if comment := commentOf(line); comment != "" && marker.MatchString(comment) {
			return true
		}
	}
	return false
}

// detect tells the tool by the names of the files, then by their markers.
func detect(fsys fs.FS, files []string) tool {
	t := tool{flyway: usesFlyway(files), sqitch: len(files) > 0 && path.Base(files[0]) == sqitchPlan}
	if t.flyway || t.sqitch {
		return t
	}
	wholeFiles := slices.ContainsFunc(files, regexp.MustCompile(`(?i)[./](up|do)\.sql$|/migration\.sql$`).MatchString)
	known, used := knownMarkers(), map[markers]bool{}
	for _, file := range files {
		if !isSQL(file) {
			continue
		}
		text, _ := read(fsys, file) // Apply reports the error
		for _, m := range known {
			used[m] = used[m] || hasComment(text, m.up) || hasComment(text, m.down)
		}
	}
	for _, m := range known {
		if used[m] && (!m.plain || !wholeFiles && t.markers == nil) {
			t.markers = append(t.markers, m)
		}
	}
	t.ambiguous = len(t.markers) > 1 || len(t.markers) == 1 && wholeFiles
	return t
}

// doubts returns a function that says why a listed file may not run, or "" if it runs.
func (t tool) doubts() func(file string) string {
	flywayName, down := regexp.MustCompile(flywayVersioned+`|`+flywayCallback+`|^R__`), regexp.MustCompile(downFile)
	return func(file string) string {
		switch name := path.Base(file); {
		case t.flyway && !t.sqitch && !flywayName.MatchString(name):
			return "Flyway does not run a file of this name; rename it to V<version>__<description>.sql, or remove it"
		case !t.flyway && !t.sqitch && down.MatchString(strings.ToLower(name)):
			return "the file is named like a down migration, but has no up migration; rename it, or remove it"
		}
		return ""
	}
}

// sections returns a file with the lines of its down sections emptied, and those lines.
func (t tool) sections(text string) (up, down string) {
	active := slices.DeleteFunc(slices.Clone(t.markers), func(m markers) bool { return m.plain && !hasComment(text, m.up) })
	var ups, downs strings.Builder
	runs := true
	for line := range strings.Lines(text) {
		comment := commentOf(line)
		for _, m := range active {
			if comment != "" && (m.up.MatchString(comment) || m.down.MatchString(comment)) {
				runs, line = m.up.MatchString(comment), "\n"
			}
		}
		if !runs {
			downs.WriteString(line)
			line = "\n"
		}
		ups.WriteString(line)
	}
	return ups.String(), downs.String()
}
