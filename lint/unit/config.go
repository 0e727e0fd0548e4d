package unit

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
)

// A config is the go command's description of one unit: vetConfig in cmd/go/internal/work.
type config struct {
	ImportPath    string // has the suffix " [path.test]" if the package is built for a test
	Dir           string
	GoFiles       []string          // absolute; for cgo, the generated files
	GoVersion     string            // such as go1.24
	ModulePath    string            // empty for the standard library
	ModuleVersion string            // empty for a module of the work tree
	ImportMap     map[string]string // package paths, by the import path in the source
	PackageFile   map[string]string // the files with export data, by package
	PackageVetx   map[string]string // the fact files of direct imports, by package
	VetxOnly      bool              // facts are wanted, and no findings
	VetxOutput    string            // the file for the unit's facts
	Stdout        string            // the file for the findings, with -json

	SucceedOnTypecheckFailure bool // leave type errors to the compiler
}

func readConfig(name string) (*config, error) {
	text, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	c := &config{}
	if err := json.Unmarshal(text, c); err != nil {
		return nil, fmt.Errorf("parse %s: %w", name, err)
	}
	return c, nil
}

// needsAnalysis reports whether the unit's findings are wanted, or the unit is a dependency in the work tree.
// A dependency that is rebuilt for a test is skipped.
func (c *config) needsAnalysis() bool {
	if !c.VetxOnly {
		return true
	}
	inWorkTree := c.ModulePath != "" && c.ModuleVersion == ""
	isTestVariant := strings.Contains(c.ImportPath, " ")
	return inWorkTree && !isTestVariant
}

// inModule reports whether an import path belongs to the unit's module. The facts
// cannot always tell, because the go command passes none for a package whose unit failed.
func (c *config) inModule(path string) bool {
	isBelowModule := c.ModulePath != "" && strings.HasPrefix(path, c.ModulePath+"/")
	return path == c.path() || path == c.ModulePath || isBelowModule
}

// path returns the package's import path.
func (c *config) path() string {
	path, _, _ := strings.Cut(c.ImportPath, " ")
	return path
}

// sources returns the unit's files without its tests.
func (c *config) sources() []string {
	var out []string
	for _, name := range c.GoFiles {
		if !strings.HasSuffix(name, "_test.go") {
			out = append(out, name)
		}
	}
	return out
}
