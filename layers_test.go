package evctl_test

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"io"
	"io/fs"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const module = "github.com/evctl/evctl"

type pkg struct {
	ImportPath string
	Imports    []string
	Doc        string
}

func packages(t *testing.T) []pkg {
	out, err := exec.Command("go", "list", "-json=ImportPath,Imports,Doc", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var all []pkg
	for dec := json.NewDecoder(strings.NewReader(string(out))); ; {
		var p pkg
		if err := dec.Decode(&p); err == io.EOF {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

// A layer is a group of folders with one duty. A package belongs to the layer of the
// nearest listed folder at or above it.
type layer struct {
	name    string
	folders string // separated by spaces
	imports string // the other layers that it imports, besides the vocabulary
}

// layers states every arrow between layers, from the top down. An arrow
// points only at a later layer, so there is no cycle.
var layers = []layer{
	{"cmd", "cmd", "gate app results pavedroad compat registry lint contracts rfc schema output files git text"},
	{"examples", "examples", "envelope"},
	{"gate", "ci", "app results compat envelope registry lint contracts rfc match codefacts schema syntax output files git hidden text"},
	{"app", "internal/app", "results pavedroad compat envelope registry lint contracts rfc match server kafka bucket codefacts schema syntax output files git text pullrequest sleep installer"},
	{"results", "ci/baseline ci/changelog ci/codeowners ci/config ci/conformance ci/consumers ci/dashboard ci/internal/adoption ci/internal/listing ci/internal/requirement ci/registrypage ci/report ci/tally ci/templates ci/webpage internal/consumergroups",
		"compat envelope registry lint contracts match server codefacts rulepage schema syntax output files git text installer"},
	{"pavedroad", "pavedroad", "envelope rfc schema syntax sleep"},

	{"compat", "compat", "schema syntax output files text"},
	{"envelope", "envelope", "schema syntax text sleep heartbeat"},
	{"registry", "registry", "server oauth schema syntax output files git text sleep heartbeat"},
	{"lint", "lint", "codefacts syntax output files text"},
	{"contracts", "contracts", "rfc match codefacts schema syntax output files git hidden text"},

	{"rfc", "internal/rfc", "match codefacts schema syntax output files git text sleep"},
	{"match", "internal/match", "codefacts text"},
	{"server", "internal/server", "syntax files text sleep"},
	{"kafka", "internal/kafka", "oauth files"},
	{"bucket", "internal/bucket", "files text"},
	{"oauth", "internal/oauth", "text"},
	{"pullrequest", "internal/pullrequest", ""},
	{"codefacts", "internal/codefacts", ""},
	{"rulepage", "internal/rulepage", ""},
	{"schema", "internal/schema", "syntax text third_party"},
	{"syntax", "internal/syntax", "text"},
	{"output", "internal/output", "files text"},
	{"git", "internal/git", "files"},
	{"files", "internal/files", ""},
	{"hidden", "internal/hidden", ""},
	{"installer", "internal/installer", ""},
	{"sleep", "internal/sleep", ""},
	{"heartbeat", "internal/heartbeat", ""},
	{"text", "internal/text", ""},
	{"devtools", "internal/devtools", ""},
	{"third_party", "third_party", ""},
	{"vocabulary", ".", ""},
}

// layerOf returns the index in layers of a package of this module.
func layerOf(t *testing.T, importPath string) int {
	for dir := path.Join(".", strings.TrimPrefix(importPath, module)); ; {
		if i := slices.IndexFunc(layers, func(r layer) bool { return slices.Contains(strings.Fields(r.folders), dir) }); i >= 0 {
			return i
		}
		if dir = path.Dir(dir); dir == "." {
			t.Fatalf("%s is in no layer: add its folder to the table", importPath)
		}
	}
}

func TestImportsPointOneWay(t *testing.T) {
	type arrow struct{ from, to string }
	used := map[arrow]bool{}
	for _, p := range packages(t) {
		from := layerOf(t, p.ImportPath)
		for _, imp := range p.Imports {
			if !strings.HasPrefix(imp, module+"/") { // the vocabulary, or another module
				continue
			}
			to := layerOf(t, imp)
			used[arrow{layers[from].name, layers[to].name}] = true
			if to < from || to > from && !slices.Contains(strings.Fields(layers[from].imports), layers[to].name) {
				t.Errorf("%s (%s) must not import %s (%s)", p.ImportPath, layers[from].name, imp, layers[to].name)
			}
		}
	}
	for _, r := range layers {
		for to := range strings.FieldsSeq(r.imports) {
			if !used[arrow{r.name, to}] {
				t.Errorf("%s does not import %s: remove the arrow", r.name, to)
			}
		}
	}
}

// homes names the packages that may import each third-party parser.
var homes = map[string][]string{
	"github.com/santhosh-tekuri/jsonschema": {"internal/schema/jsonschema"},
	"github.com/dlclark/regexp2":            {"internal/schema/jsonschema"},
	"github.com/hamba/avro":                 {"internal/schema/avro/hamba"},
	"github.com/bufbuild/protocompile":      {"internal/schema/protobuf", "internal/schema/fieldlist"},
	"github.com/go-json-experiment/json":    {"internal/syntax/jsondoc"},
	"go.yaml.in/yaml":                       {"internal/syntax/yamltree", "internal/syntax/yamldoc", "internal/rfc/openapi", "internal/schema/eventdoc"},
	"github.com/gofrs/flock":                {"internal/files/filelock"},
	"github.com/twmb/franz-go":              {"registry/confluent", "internal/kafka", "envelope/franz", "pavedroad/franz"},
	"github.com/aws":                        {"registry/glue", "internal/kafka", "internal/bucket"},
	"github.com/parquet-go":                 {"internal/app/partitions"},
	"golang.org/x/oauth2":                   {"internal/oauth"},
	"github.com/coreos/go-oidc":             {"internal/server/access"},
	"github.com/go-jose":                    {"internal/server/access"},
	"github.com/prometheus":                 {"envelope/prommetrics", "pavedroad/pavedroadprom", "pavedroad/idempotency/idempotencyprom", "internal/app/validate"},
	"go.opentelemetry.io":                   {"envelope/otelmetrics", "pavedroad/internal/traceparent", "pavedroad/internal/tracing"},
	"github.com/klauspost/compress":         {"envelope/records", "internal/app/partitions"},
	"github.com/spf13/cobra":                {"cmd/evctl", "internal/output/help"},
	"github.com/charmbracelet/lipgloss":     {"ci/report"},
}

func TestParsersStayBehindOnePackage(t *testing.T) {
	for _, p := range packages(t) {
		for _, imp := range p.Imports {
			for library, packages := range homes {
				if strings.HasPrefix(imp, library) && !slices.Contains(packages, strings.TrimPrefix(p.ImportPath, module+"/")) {
					t.Errorf("%s imports %s, which only %s may", p.ImportPath, imp, strings.Join(packages, ", "))
				}
			}
		}
	}
}

func TestEveryPackageSaysWhatItIsFor(t *testing.T) {
	for _, p := range packages(t) {
		if p.Doc == "" {
			t.Errorf("%s has no package comment", p.ImportPath)
		}
		if base := path.Base(p.ImportPath); base == "util" || base == "utils" || base == "common" || base == "helpers" {
			t.Errorf("%s: name the package by what it does", p.ImportPath)
		}
	}
}

// sources walks the module's own Go files, and passes over nested modules.
func sources(t *testing.T, visit func(file string, tree *ast.File)) {
	err := filepath.WalkDir(".", func(file string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			name := d.Name()
			if file != "." && (name == "testdata" || strings.HasPrefix(name, ".") || isModule(file)) {
				return fs.SkipDir
			}
			return nil
		}
		if filepath.Ext(file) != ".go" {
			return nil
		}
		tree, err := parser.ParseFile(token.NewFileSet(), file, nil, 0)
		if err == nil {
			visit(file, tree)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
}

func isModule(dir string) bool {
	found, _ := filepath.Glob(filepath.Join(dir, "go.mod"))
	return len(found) > 0
}

func TestNoFileDeclaresInit(t *testing.T) {
	sources(t, func(file string, tree *ast.File) {
		for _, decl := range tree.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv == nil && f.Name.Name == "init" {
				t.Errorf("%s declares func init", file)
			}
		}
	})
}
