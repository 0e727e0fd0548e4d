package discover

import (
	"io/fs"
	"path"
	"regexp"
)

var mainSources = regexp.MustCompile(`(^|/)src/(main|[a-z]\w*Main)/`)

// AboveMain returns a path up to its folder of main sources, with a final slash, or else the whole path.
// Below that folder, a name such as test or vendor is that of a package.
func AboveMain(file string) string {
	if at := mainSources.FindStringIndex(file); at != nil {
		return file[:at[1]]
	}
	return file
}

// IsMainSource reports whether a path lies below src/main, or its like in Kotlin.
func IsMainSource(file string) bool { return mainSources.MatchString(file) }

// IsMainPackage reports whether the result of [ForeignFolder] is only a package of the main sources.
func IsMainPackage(folder string) bool {
	name := path.Base(folder)
	return IsMainSource(folder) && (name == "vendor" || name == "testdata")
}

// HelmSchema is the file that describes the values of a Helm chart.
const HelmSchema = "values.schema.json"

// IsHelmSchema reports whether a file describes the values of the chart beside it.
func IsHelmSchema(fsys fs.FS, file string) bool {
	if path.Base(file) != HelmSchema {
		return false
	}
	_, err := fs.Stat(fsys, path.Join(path.Dir(file), "Chart.yaml"))
	return err == nil
}
