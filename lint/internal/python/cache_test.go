package python_test

import (
	"encoding/json"
	"path/filepath"
	"testing"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
)

func TestTheCacheChangesNoFinding(t *testing.T) {
	syntaxtest.NeedPython(t)
	cache := diskcache.Open(t.TempDir(), 1<<30)
	names, _ := filepath.Glob("testdata/*.txtar")
	for _, name := range names {
		files, o := readArchive(t, name)
		findings := func(cache *diskcache.Cache) string {
			o.Cache = cache
			text, err := json.Marshal(run(t, files, o).Findings)
			if err != nil {
				t.Fatal(err)
			}
			return string(text)
		}
		if cold, warm := findings(cache), findings(cache); cold != warm {
			t.Errorf("%s:\ncold %s\nwarm %s", name, cold, warm)
		}
		for _, f := range files {
			f.Data = append([]byte("\n"), f.Data...)
		}
		if findings(cache) != findings(nil) {
			t.Errorf("%s: the cache hides an edit", name)
		}
	}
}
