package services

import (
	"io/fs"
	"path"
	"sync"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/internal/rfc/input"
)

// OfCode returns a function that names the innermost service whose code a file is, or "".
// The function reads the contracts at its first call.
func OfCode(cfg *config.Config, fsys fs.FS) func(file string) string {
	read := sync.OnceValue(func() map[string]map[string]string { return codeFolders(cfg, fsys) })
	return func(file string) string {
		names, known := read()[path.Ext(file)]
		if !known {
			names = read()[".go"]
		}
		for folder := path.Dir(file); ; folder = path.Dir(folder) {
			name, found := names[folder]
			_, err := fs.Stat(fsys, path.Join(folder, "evctl.yaml"))
			isOtherProject := err == nil && folder != cfg.Dir()
			if found || isOtherProject || folder == path.Dir(folder) {
				return name
			}
		}
	}
}

// codeFolders maps folders to services, for each extension of code. The code of an invalid contract belongs to no service.
// Errors are left to the check of services.
func codeFolders(cfg *config.Config, fsys fs.FS) map[string]map[string]string {
	files, _ := Files(cfg, fsys)
	declared, _, _ := contracts.Declared(fsys, files)
	names := map[string]string{}
	for _, c := range declared {
		names[c.File] = c.Metadata.Name
	}
	layout := input.Layout{}
	for _, file := range files {
		layout.Add(path.Dir(file))
	}
	goCode, jvmCode, pythonCode := map[string]string{}, map[string]string{}, map[string]string{}
	for _, file := range files {
		folder, _ := layout.CodeFolder(fsys, path.Dir(file))
		goCode[folder] = names[file]
		jvmCode[layout.BuildFolder(fsys, folder)] = names[file]
		pythonCode[layout.PythonFolder(fsys, folder)] = names[file]
	}
	return map[string]map[string]string{".go": goCode, ".java": jvmCode, ".kt": jvmCode, ".py": pythonCode}
}
