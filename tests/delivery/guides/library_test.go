package guides

import (
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/tools/txtar"
)

// newModule makes the module of a service that requires this checkout, without network.
func newModule(t *testing.T) string {
	t.Setenv("GOFLAGS", "-mod=mod")
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOWORK", "off")
	source, err := filepath.Abs(root)
	check(t, err)
	dir := t.TempDir()
	write(t, filepath.Join(dir, "go.mod"), fmt.Sprintf("module example.com/shop\ngo 1.26\nrequire github.com/evctl/evctl v0.0.0\nreplace github.com/evctl/evctl => %q\n", source))
	write(t, filepath.Join(dir, "go.sum"), read(t, "go.sum"))
	return dir
}

// The Go files on one page are one package.
func TestGoFilesCompile(t *testing.T) {
	dir := newModule(t)
	var packages []string
	for _, p := range guides(t) {
		for _, b := range p.blocks {
			if b.isGoFile() {
				write(t, filepath.Join(dir, p.name, fmt.Sprintf("line%d.go", b.line)), b.text)
				packages = append(packages, p.name)
			}
		}
	}
	if !slices.Contains(packages, "README.md") {
		t.Error("the README has no Go file")
	}
	for _, frame := range txtar.Parse([]byte(read(t, "tests/delivery/guides/testdata/opening-fragments.txtar"))).Files {
		fragment := parse(frame.Name, read(t, frame.Name)).blocks[0].text
		write(t, filepath.Join(dir, frame.Name, "opening", "opening.go"), fmt.Sprintf(string(frame.Data), fragment))
	}
	output(t, dir, "go", "vet", "./...")
}

func TestModulesThatAnImportAdds(t *testing.T) {
	rows := regexp.MustCompile("(?m)^\\| `([a-z/]+)` \\| (\\d+) \\|").FindAllStringSubmatch(read(t, "docs/library/README.md"), -1)
	if len(rows) == 0 {
		t.Fatal("the guide has no table of modules")
	}
	readme := strings.Join(strings.Fields(read(t, "README.md")), " ")
	for _, row := range rows {
		listed := strings.Fields(output(t, root, "go", "list", "-deps", "-f", "{{with .Module}}{{if not .Main}}{{.Path}}{{end}}{{end}}", "./"+row[1]))
		slices.Sort(listed)
		modules := strconv.Itoa(len(slices.Compact(listed)))
		if row[2] != modules {
			t.Errorf("%s adds %s modules, and the guide says %s", row[1], modules, row[2])
		}
		if row[1] == "envelope" && !strings.Contains(readme, modules+" other modules") {
			t.Errorf("the README does not say that its example adds %s other modules", modules)
		}
	}
}
