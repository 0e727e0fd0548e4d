package python_test

import (
	"reflect"
	"testing"

	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/lint/internal/python"
	"github.com/evctl/evctl/lint/internal/python/syntax/syntaxtest"
	"github.com/evctl/evctl/lint/link"
)

func TestTheCacheChangesNoResult(t *testing.T) {
	syntaxtest.NeedPython(t)
	cache := diskcache.Open(t.TempDir(), 1<<30)
	for _, name := range []string{"gaps", "indirect", "renamed", "state", "verdicts"} {
		files, o := readArchive(t, "testdata/"+name+".txtar")
		result := func(cache *diskcache.Cache) python.Result {
			o.Cache = cache
			return run(t, files, o)
		}
		compare := func(change string) {
			if cached, fresh := result(cache), result(nil); !reflect.DeepEqual(cached, fresh) {
				t.Errorf("%s, after %s:\ncached %+v\nfresh  %+v", name, change, cached, fresh)
			}
		}
		result(cache)
		compare("no change")
		o.Excludes = nil
		compare("a change of the exclusions")
		o.Sinks = nil
		compare("a change of the sinks")
		o.Confidence = link.High
		compare("a change of the confidence")
		delete(files, "a/pyproject.toml")
		compare("a change of the packaging")
		for _, f := range files {
			f.Data = append([]byte("\n"), f.Data...)
		}
		compare("an edit")
	}
}
