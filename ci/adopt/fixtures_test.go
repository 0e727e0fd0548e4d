package adopt

import (
	"fmt"
	"testing"
	"testing/fstest"
)

func TestSnapshotsBesideTestsAreKept(t *testing.T) {
	for count, wantExcluded := range map[int]bool{1: true, minSnapshots: false} {
		files := fstest.MapFS{}
		var schemas []string
		for i := range count {
			schemas = append(schemas, fmt.Sprintf("tests/schemas/event%c.avsc", 'a'+i))
			files[schemas[i]] = &fstest.MapFile{}
		}
		p := &schemaPlan{files: files, reasons: map[string]string{}}
		p.excludeFixtures(schemas)
		if got := p.layout.Excludes(schemas[0]); got != wantExcluded {
			t.Errorf("with %d schemas, excluded is %t", count, got)
		}
	}
}
