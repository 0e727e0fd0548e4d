package lint

import (
	"os"
	"reflect"
	"testing"

	"golang.org/x/tools/txtar"

	"github.com/evctl/evctl/lint/effects"
	"github.com/evctl/evctl/lint/load"
)

func TestBrokenPackagesAreCachedWithTheirFaults(t *testing.T) {
	t.Setenv("GOFLAGS", "")
	t.Setenv("GOWORK", "off")
	files, err := txtar.FS(txtar.Parse([]byte(`
-- go.mod --
module shop.example
go 1.24
require corp.example/bus v1.0.0
-- a/a.go --
package a
var N int = "text"
-- b/b.go --
package b
import ("corp.example/bus"; _ "shop.example/a")
var C *bus.Client
`)))
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("EVCTL_CACHE", t.TempDir())
	dir := t.TempDir()
	if err := os.CopyFS(dir, files); err != nil {
		t.Fatal(err)
	}
	run := func() (r load.Result, visited int) {
		c := Options{Root: dir}.openCache()
		visits := make(chan bool, 2)
		r, err := load.Load(t.Context(), load.Config{Dir: dir, Cached: c.get, Faults: c.faultsOf}, func(p *load.Package) {
			visits <- true
			c.put(p.Key, p.Faults, &effects.Package{Path: p.Path})
		})
		if err != nil {
			t.Fatal(err)
		}
		return r, len(visits)
	}
	cold, _ := run()
	warm, visited := run()
	if len(cold.Broken) != 2 || len(cold.Missing) != 1 {
		t.Fatalf("broken %v, missing %v", cold.Broken, cold.Missing)
	}
	if visited > 0 || !reflect.DeepEqual(cold.Broken, warm.Broken) || !reflect.DeepEqual(cold.Missing, warm.Missing) {
		t.Errorf("the second run checked %d packages: broken %v, missing %v", visited, warm.Broken, warm.Missing)
	}
}
