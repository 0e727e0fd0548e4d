package sqlschema

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// OtherEngine reports whether a folder is named after another database than PostgreSQL.
func OtherEngine(name string) bool {
	return slices.Contains(strings.Fields("h2 hsqldb derby mysql mariadb sqlite sqlite3 oracle sqlserver mssql db2 clickhouse"), strings.ToLower(name))
}

// inOtherEngine reports whether a file is in a folder for another database that does not hold all the files.
func inOtherEngine(file string, files []string) bool {
	for folder := path.Dir(file); folder != path.Dir(folder); folder = path.Dir(folder) {
		if OtherEngine(path.Base(folder)) && slices.ContainsFunc(files, func(other string) bool { return !strings.HasPrefix(other, folder+"/") }) {
			return true
		}
	}
	return false
}

// conditions leaves unknown what a file defines only if Flyway or Liquibase decides so at run time.
func (a *applier) conditions(fsys fs.FS, file, text string) {
	const why = "the migration runs only under a condition; let evctl probe read the database, or name a schema dump instead of the migrations"
	if _, err := fs.Stat(fsys, file+".conf"); err == nil && changesSchema(text) {
		if settings, err := read(fsys, file+".conf"); err != nil || strings.Contains(settings, "shouldExecute") {
			a.unknown(text, false, why)
		}
	}
	if !strings.Contains(strings.ToLower(text), "changeset") {
		return
	}
	always := regexp.MustCompile(`(?i)\sdbms:\s*"?((\w+,\s*)*postgresql\b|all"?(\s|$))|\s(ignore:\s*["']?false|failOnError:\s*["']?true)\b`)
	condition := regexp.MustCompile(`(?im)\A.*\s(context|contextFilter|labels|dbms|ignore|failOnError):|` +
		`^\s*--\s*(preconditions\s.*:\s*["']?(mark_ran|continue|\$)|ignoreLines)`)
	for _, changeset := range regexp.MustCompile(`(?im)^[ \t]*--\s*changeset\s`).Split(text, -1)[1:] {
		if condition.MatchString(always.ReplaceAllString(changeset, "$3")) && changesSchema(changeset) {
			a.unknown(changeset, false, why)
		}
	}
}
