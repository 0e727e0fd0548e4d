package lint

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/evctl/evctl/lint/load"
)

func TestNewerLanguageAsksForANewerEvctl(t *testing.T) {
	for _, c := range []struct{ version, fault, remedy string }{
		{version: "1.999.1", fault: "method must have no type parameters", remedy: "if go build passes, upgrade evctl"},
		{version: "1.999", fault: "could not import a.example/b (missing)", remedy: "run go mod tidy"},
		{version: parserLanguage()[2:] + ".99", fault: "undefined: x", remedy: "fix the compile error"},
	} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, "go.mod"), []byte("module shop\ngo "+c.version), 0o644); err != nil {
			t.Fatal(err)
		}
		f := Options{Root: dir, Dir: dir}.brokenFinding(load.Broken{Path: "shop", Dir: dir, First: errors.New(c.fault)})
		if !strings.HasPrefix(f.Remedy, c.remedy) {
			t.Errorf("go %s: got %q, want %q", c.version, f.Remedy, c.remedy)
		}
	}
}
