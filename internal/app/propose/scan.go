package propose

import (
	"context"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/syntax/textenc"
)

// An inventory lists the files and folders that say something about services, in the order of a walk.
type inventory struct {
	modules, mains, migrations, generated          []string // folders
	projects                                       []string // folders of code in other languages
	contracts, documents, connectors, mesh, topics []string

	// Of other languages than Go:
	builds         map[string]*build // by folder
	services       []string          // the folders of builds
	programmed     []string          // folders of migrations that are not SQL
	dumps, sources []string
	unread         []Note            // manifests
	served         map[string]string // the service whose routes a document describes
}

// isSkipped reports whether a folder holds other people's code, build output, tests or examples.
func isSkipped(name string) bool {
	const names = "third_party third-party dist target test tests e2e fixture fixtures test-data test_data testfixtures mock mocks example examples sample samples venv site-packages"
	return discover.ForeignFolder(name+"/") != "" || strings.HasPrefix(name, "_") || slices.Contains(strings.Fields(names), strings.ToLower(name)) || name == "build"
}

// isPytestPlugin reports whether a folder is a package of tests. Such a package often holds copies of a service's API.
func isPytestPlugin(files fs.FS, folder string) bool {
	return slices.ContainsFunc([]string{"pyproject.toml", "setup.py", "setup.cfg"}, func(name string) bool {
		return strings.Contains(head(files, path.Join(folder, name), 1<<20), "pytest11") // the group of pytest's entry points
	})
}

func scan(ctx context.Context, files fs.FS) (*inventory, error) {
	v := inventory{builds: map[string]*build{}}
	versioned := regexp.MustCompile(`^(\d|[Vv]\d[\d._]*__)`)
	kinds := []struct {
		list    *[]string
		word    string // a quick test before the pattern
		pattern *regexp.Regexp
	}{
		{&v.documents, "", regexp.MustCompile(`(?m)(^["']?|[{,]\s*")(openapi|swagger)["']?\s*:\s*["']?[23]\.\d`)},
		{&v.connectors, "io.debezium.connector.postgresql", regexp.MustCompile(`connector\.class|KafkaConnector`)},
		{&v.topics, "KafkaTopic", regexp.MustCompile(`kind"?:\s*["']?KafkaTopic\b`)},
		{&v.mesh, "", regexp.MustCompile(`kind"?:\s*["']?(VirtualService|HTTPRoute|GRPCRoute|BackendTrafficPolicy|ServiceProfile)\b|virtual_hosts|retry\.linkerd\.io`)},
	}
	err := fs.WalkDir(files, ".", func(file string, d fs.DirEntry, err error) error {
		if err != nil || ctx.Err() != nil { // a folder that cannot be read is skipped
			return ctx.Err()
		}
		name, folder := strings.ToLower(d.Name()), path.Dir(file)
		if d.Type().IsRegular() {
			v.addForeign(files, file)
		}
		switch ext := path.Ext(name); {
		case name == ".openapi-generator" || name == ".swagger-codegen" || name == ".speakeasy":
			if v.generated = append(v.generated, folder); d.IsDir() {
				return fs.SkipDir
			}
		case d.IsDir():
			isPackage := hasSegment(folder, "src/main/java src/main/kotlin") // such as com/example
			if file != "." && (isSkipped(d.Name()) && !isPackage || slices.ContainsFunc(discover.ConfigNames(), func(config string) bool { return exists(files, path.Join(file, config)) })) {
				return fs.SkipDir
			}
			if file != "." && isPytestPlugin(files, file) {
				return fs.SkipDir
			}
		case !d.Type().IsRegular():
		case name == "go.mod":
			v.modules = append(v.modules, folder)
		case hasSegment(name, "pom.xml build.gradle build.gradle.kts package.json pyproject.toml cargo.toml") && !isDocumentation(folder):
			v.projects = append(v.projects, folder)
		case ext == ".go":
			if !strings.HasSuffix(name, "_test.go") && !slices.Contains(v.mains, folder) && !isTool(folder) && isMain(head(files, file, 8<<10)) {
				v.mains = append(v.mains, folder)
			}
		case ext == ".sql":
			if versioned.MatchString(path.Base(folder)) && !versioned.MatchString(name) { // a folder for each version
				name, folder = path.Base(folder), path.Dir(folder)
			}
			if (versioned.MatchString(name) || strings.Contains(strings.ToLower(path.Base(folder)), "migrat")) && innermost(v.migrations, folder) == "" {
				v.migrations = append(slices.DeleteFunc(v.migrations, func(other string) bool { return within(folder, other) }), folder)
			}
		case ext == ".yaml" || ext == ".yml" || ext == ".json":
			text := head(files, file, 1<<20)
			if service.Claims([]byte(text)) {
				v.contracts = append(v.contracts, file)
				return nil
			}
			if name == "openapi"+ext { // a fault in it is reported
				v.documents = append(v.documents, file)
				return nil
			}
			for _, kind := range kinds {
				if strings.Contains(text, kind.word) && kind.pattern.MatchString(text) {
					*kind.list = append(*kind.list, file)
					break
				}
			}
		}
		return nil
	})
	v.findServices(files)
	return &v, err
}

// addForeign records a file that says something about a service in another language than Go.
func (v *inventory) addForeign(files fs.FS, file string) {
	name, folder := strings.ToLower(path.Base(file)), path.Dir(file)
	isChangelog := hasSegment(path.Ext(name), ".xml .yaml .yml .json") && strings.Contains(strings.ToLower(file), "changelog") && strings.Contains(head(files, file, 4<<10), "databaseChangeLog")
	switch read := manifestReader(file); {
	case read != nil:
		v.addManifest(file, read(file, head(files, file, 1<<20)))
	case name == "schema.sql" || name == "structure.sql":
		v.dumps = append(v.dumps, file)
	case isChangelog, isSource(name) && hasSegment(path.Base(folder), "migrate migration migrations versions") && strings.ContainsAny(name, "0123456789"):
		if innermost(v.programmed, folder) == "" {
			v.programmed = append(slices.DeleteFunc(v.programmed, func(other string) bool { return within(folder, other) }), folder)
		}
	case isSource(name) && !hasSegment(folder, "spec"):
		v.sources = append(v.sources, file)
	}
}

// head returns the beginning of a file as UTF-8, or "" if it cannot be read.
func head(files fs.FS, file string, limit int64) string {
	f, err := files.Open(file)
	if err != nil {
		return ""
	}
	defer f.Close()
	text, _ := io.ReadAll(io.LimitReader(f, limit))
	text, _ = textenc.ToUTF8(text)
	return strings.TrimPrefix(string(text), "\ufeff")
}

func isMain(source string) bool {
	f, err := parser.ParseFile(token.NewFileSet(), "", source, parser.PackageClauseOnly)
	return err == nil && f.Name.Name == "main" && !strings.Contains(source, "//go:build ignore")
}

// isTool reports whether a main package in a folder supports development and serves nobody.
func isTool(folder string) bool {
	return hasSegment(folder, "tools scripts hack migrate migration migrations migrator gen codegen")
}

// isDocumentation reports whether a folder is a usual place for OpenAPI inside a service.
func isDocumentation(folder string) bool {
	return hasSegment(path.Base(folder), "api apis doc docs openapi swagger spec specs v1 v2 v3 src main resources static")
}

func hasSegment(file, names string) bool {
	return slices.ContainsFunc(strings.Fields(names), func(name string) bool { return strings.Contains("/"+strings.ToLower(file)+"/", "/"+name+"/") })
}

func exists(files fs.FS, file string) bool {
	_, err := fs.Lstat(files, file)
	return err == nil
}

// within reports whether a path is a folder or lies below it.
func within(folder, file string) bool {
	return folder == "." || file == folder || strings.HasPrefix(file, folder+"/")
}

// innermost returns the deepest of the folders that holds a path, or "".
func innermost(folders []string, file string) string {
	found := ""
	for _, folder := range folders {
		if within(folder, file) && (found == "" || within(found, folder)) {
			found = folder
		}
	}
	return found
}
