package change

import (
	"io/fs"
	"strings"
	"testing"
	"testing/fstest"
)

type countedFS struct {
	fs.FS
	opens *int
}

func (c countedFS) Open(name string) (fs.File, error) {
	*c.opens++
	return c.FS.Open(name)
}

func TestOverlayReadsEachFolderOfADeepPathOnce(t *testing.T) {
	const depth = 12
	file := strings.Repeat("a/", depth) + "Main.java"
	opens := 0
	side := fstest.MapFS{file: {}}
	overlay := NewOverlay(countedFS{side, &opens}, side)
	overlay.Take(file)
	if entries, err := overlay.ReadDir("."); err != nil || len(entries) != 1 || opens > depth+1 {
		t.Errorf("got %d entries and error %v after %d reads, want 1 entry after %d", len(entries), err, opens, depth+1)
	}
}
