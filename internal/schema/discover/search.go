package discover

import (
	"cmp"
	"io/fs"
	"path"
	"slices"
	"strings"
)

// Walk visits the regular files of the project in a folder. It leaves out foreign folders, other
// repositories, projects with their own configuration, and the paths for which skip holds.
func Walk(fsys fs.FS, root string, skip func(path string) bool, visit func(file string, entry fs.DirEntry)) {
	startsProject := func(e fs.DirEntry) bool { return e.Name() == ".git" || slices.Contains(ConfigNames(), e.Name()) }
	for folders := []string{root}; len(folders) > 0; folders = folders[1:] {
		entries, _ := fs.ReadDir(fsys, folders[0])
		if folders[0] != root && slices.ContainsFunc(entries, startsProject) {
			continue
		}
		for _, entry := range entries {
			switch file := path.Join(folders[0], entry.Name()); {
			case skip(file):
			case entry.Type().IsRegular():
				visit(file, entry)
			case entry.IsDir() && (!isForeign(entry.Name()) || IsMainPackage(file)):
				folders = append(folders, file)
			}
		}
	}
}

// DefaultName returns the subject of a file that no entry names, and what stands for the version
// in the file's name, if anything. Stored files hold the results: they must not change.
func DefaultName(file string) (subject, version string) {
	subject = path.Base(SubjectName(file))
	if _, isVersion := ParseVersion(subject); isVersion || IsAlias(subject) {
		subject, version = "schema", subject
	} else if place, ok := PlaceOf(file); ok && strings.ContainsAny(place.Name, ".-") { // a plain number may name a new event type
		return place.subject(), place.Name
	}
	if folder := path.Dir(file); strings.EqualFold(subject, "schema") && folder != "." {
		subject = path.Base(folder)
		if _, isVersion := ParseVersion(subject); isVersion && path.Dir(folder) != "." {
			subject = path.Base(path.Dir(folder)) + "." + subject
		}
	}
	return subject, version
}

// subject returns the name before the version, and then the path below a version's folder.
func (p Place) subject() string {
	owner := p.Before
	if strings.HasSuffix(strings.ToLower(owner), "v") {
		owner = owner[:len(owner)-1]
	}
	_, owner = path.Split(strings.TrimRight(owner, separators+"/"))
	if below, isFolder := strings.CutPrefix(p.After, "/"); isFolder && !IsGenericName(below) {
		return path.Join(owner, SubjectName(below))
	}
	return cmp.Or(owner, "schema")
}

// IsGenericName reports whether a file's name, such as schema.json, names no event type.
func IsGenericName(name string) bool {
	return slices.Contains([]string{"schema", "index", "event", "payload", "value"}, strings.ToLower(SubjectName(name)))
}
