package discover

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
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

// testFolder matches the end of the path of a folder of tests. The word alone says
// nothing in a longer name, such as lab-tests or ab-test-service.
var testFolder = regexp.MustCompile(`(?:^|/)(` +
	`src/(?:it|jmh|test|[a-z]\w*Test)` + // source sets of Maven and Gradle
	`|[^/]+\.(?:Unit|Integration)?Tests?` + // projects of .NET
	`|(?i:(?:__)?(?:tests?|fixtures?|mocks|e2e)(?:__)?)` +
	`|(?i:(?:[^/]+[-_])?test[-_]?(?:common|data|fixtures|kit|resources|support|utils?))` +
	`|(?i:(?:[^/]+[-_])?(?:unit|integration|e2e)[-_]?tests?)` +
	`)$`)

// TestFolder returns the outermost folder of tests above a file, or "".
// Below src/main a folder names a package, and a folder of version files names a subject.
func TestFolder(file string) (folder string) {
	lower := strings.ToLower(file)
	has := func(word string) bool { return strings.Contains(lower, word) }
	if !slices.ContainsFunc([]string{"test", "src/", "fixture", "mocks", "e2e"}, has) {
		return "" // each match of testFolder has one of these words, and the expression is slow
	}
	if NamesVersion(file) {
		file = path.Dir(file)
	}
	for above := path.Dir(AboveMain(file)); path.Dir(above) != above; above = path.Dir(above) {
		if testFolder.MatchString(above) {
			folder = above
		}
	}
	return folder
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
