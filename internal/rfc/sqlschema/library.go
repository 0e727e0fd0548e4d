package sqlschema

import (
	"io/fs"
	"strings"

	"github.com/evctl/evctl/internal/codefacts"
	"github.com/evctl/evctl/internal/files/diskcache"
)

// ApplyWithLibrary applies the migrations that code runs with pavedroad.Migrate, then the
// files. Like Migrate, it skips a migration of which the files hold the printed copy.
func ApplyWithLibrary(fsys fs.FS, files []string, cache *diskcache.Cache, uses []codefacts.Use) *Schema {
	var scripts []Script
	done := map[string]bool{}
	for _, u := range uses {
		for _, m := range u.Migrations {
			if !done[m.Name] && !copied(fsys, files, m.Name) {
				scripts = append(scripts, Script{u.Position, m.Text})
			}
			done[m.Name] = true
		}
	}
	return Apply(fsys, files, cache, scripts...)
}

func copied(fsys fs.FS, files []string, name string) bool {
	for _, file := range files {
		if text, err := read(fsys, file); err == nil && strings.Contains(text, "INSERT INTO pavedroad_migrations (name) VALUES ('"+name+"')") {
			return true
		}
	}
	return false
}
