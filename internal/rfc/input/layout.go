package input

import (
	"io/fs"
	"path"
)

// A Layout counts the contracts at or below each folder.
type Layout map[string]int

// Add counts a contract in a folder.
func (l Layout) Add(folder string) {
	l[folder]++
	if parent := path.Dir(folder); parent != folder {
		l.Add(parent)
	}
}

// CodeFolder returns the Go module of a contract's folder or, if contracts share the module,
// the largest folder that holds no other contract. Outside a module it returns the folder,
// and module is empty.
func (l Layout) CodeFolder(fsys fs.FS, folder string) (code, module string) {
	widest := folder
	for dir := folder; ; dir = path.Dir(dir) {
		if l[dir] == 1 {
			widest = dir
		}
		if _, err := fs.Stat(fsys, path.Join(dir, "go.mod")); err == nil {
			return widest, dir
		}
		if dir == path.Dir(dir) {
			return folder, ""
		}
	}
}

// BuildFolder returns the nearest Maven or Gradle build that holds a contract's folder
// and no other contract, or else the folder.
func (l Layout) BuildFolder(fsys fs.FS, folder string) string {
	return l.nearestWith(fsys, folder, "pom.xml", "build.gradle", "build.gradle.kts", "settings.gradle", "settings.gradle.kts")
}

// PythonFolder is [Layout.BuildFolder] for a Python project.
func (l Layout) PythonFolder(fsys fs.FS, folder string) string {
	return l.nearestWith(fsys, folder, "pyproject.toml", "setup.py", "requirements.txt", "Pipfile", "manage.py")
}

func (l Layout) nearestWith(fsys fs.FS, folder string, names ...string) string {
	for dir := folder; l[dir] == 1; dir = path.Dir(dir) {
		for _, name := range names {
			if _, err := fs.Stat(fsys, path.Join(dir, name)); err == nil {
				return dir
			}
		}
		if dir == path.Dir(dir) {
			break
		}
	}
	return folder
}
