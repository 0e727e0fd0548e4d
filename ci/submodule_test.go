package ci

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func TestAMovedSubmoduleFailsOnlyIfSomethingLeadsIntoIt(t *testing.T) {
	const own = "version: 1\nschemas: [{path: 'events/{subject}.proto'}]\n"
	const plain = `syntax = "proto3"; message A {}`
	for name, c := range map[string]struct {
		config, schema string
		fails          bool
	}{
		"nothing": {own, plain, false},
		"path":    {"version: 1\nschemas: [{path: 'events/{subject}.proto'}, {path: 'lib/dep/{subject}.proto'}]\n", plain, true},
		"import":  {own, `syntax = "proto3"; import "dep/money.proto"; message A { dep.Money m = 1; }`, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			library := newRepo(t).commit("dep/money.proto", `syntax = "proto3"; package dep; message Money {}`)
			r := newRepo(t).commit("evctl.yaml", c.config, "events/a.proto", c.schema)
			r.git("-c", "protocol.file.allow=always", "submodule", "--quiet", "add", library.root, "lib")
			r.commit().branch("change")
			(&repo{t, filepath.Join(r.root, "lib")}).commit("zip.c", "int zip;")
			r.commit()
			for _, state := range []string{"checked out", "not checked out"} {
				out := r.must()
				noted := strings.Contains(strings.Join(out.Notes, "\n"), "submodule lib")
				if slices.Contains(names(out), "registry/not-checked") != c.fails || noted == c.fails {
					t.Errorf("%s: findings %v, notes %q", state, out.Findings, out.Notes)
				}
				r.git("submodule", "--quiet", "deinit", "-f", "lib")
			}
		})
	}
}
