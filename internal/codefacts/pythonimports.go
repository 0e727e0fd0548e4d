package codefacts

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// servicePackages matches the Python packages of stores, brokers, task queues and payments.
const servicePackages = `django|(flask_)?sqlalchemy|sqlmodel|psycopg\w*|asyncpg|pymongo|motor|beanie|(aio)?boto3|` +
	`(confluent_|aio)?kafka|(aio_)?pika|google\.cloud|azure\.(servicebus|eventhub)|kombu|nats|faststream|celery|a?rq|dramatiq|stripe`

// noServiceFolder matches the folders of other people's code, and of a repository's tools.
var noServiceFolder = regexp.MustCompile(`^(\..+|site-packages|node_modules|vendor|third_party|testdata|scripts?|tools|hack|bin|examples?|docs?)$`)

// HasPythonService reports whether Python code other than tests and tools imports a store or a broker. It needs no interpreter.
func HasPythonService(files fs.FS) bool {
	statement := regexp.MustCompile(`(?m)^[\x{feff} \t]*(from|import( [\w. ]+,)*) (` + servicePackages + `)\b`)
	return anyPythonSource(files, func(_ string, source []byte) bool { return statement.Match(source) })
}

// IsPythonName reports whether a dotted name starts with a folder or a module of Python code, or with a name that the code imports.
func IsPythonName(files fs.FS, name string) bool {
	first, _, _ := strings.Cut(name, ".")
	statement, err := regexp.Compile(`\b(from|import) ([\w., ]*\b)?` + regexp.QuoteMeta(first) + `\b`)
	if err != nil || strings.Contains(name, "/") {
		return false
	}
	return anyPythonSource(files, func(file string, source []byte) bool {
		return slices.Contains(strings.Split(strings.TrimSuffix(file, ".py"), "/"), first) || statement.Match(source)
	})
}

func anyPythonSource(files fs.FS, matches func(file string, source []byte) bool) (found bool) {
	_ = fs.WalkDir(files, ".", func(file string, d fs.DirEntry, err error) error {
		switch {
		case found:
			return fs.SkipAll
		case err != nil: // what cannot be read imports nothing
		case d.IsDir() && noServiceFolder.MatchString(path.Base(file)):
			return fs.SkipDir
		case d.Type().IsRegular() && OtherLanguage(file) == "Python":
			source, _ := fs.ReadFile(files, file)
			found = matches(file, source)
		}
		return nil
	})
	return found
}
