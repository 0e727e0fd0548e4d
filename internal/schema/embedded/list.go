package embedded

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/resolve"
)

// subjectDepth is the number of elements in the path of a subject's folder.
const subjectDepth = 2

type subject struct {
	resolve.Subject
	registry, name string
	settingsFile   string // empty if there is none
	versions       []*evctl.Schema
	err            error
}

type versionFile struct {
	file    string
	version discover.Version
}

// list finds the subjects and the other files below a folder.
func (r *reader) list(folder string) error {
	entries, err := fs.ReadDir(r.fsys, folder)
	if err != nil {
		return err
	}
	var files []string
	for _, entry := range entries {
		file := path.Join(folder, entry.Name())
		switch {
		case strings.HasPrefix(entry.Name(), "."), resolve.SkipsFolder(entry.Name()):
		case r.isFolder(file, entry):
			if err := r.list(file); err != nil {
				return err
			}
		default:
			files = append(files, file)
		}
	}
	if depth(folder) == subjectDepth {
		r.listSubjectFolder(folder, files)
	} else {
		r.others = append(r.others, files...)
	}
	return nil
}

func depth(file string) int { return strings.Count(file, "/") + 1 }

// isFolder follows a symbolic link in the place of a registry or a subject, as a mounted
// ConfigMap has them. Deeper links are not followed, since they could loop.
func (r *reader) isFolder(file string, entry fs.DirEntry) bool {
	if entry.Type()&fs.ModeSymlink == 0 || depth(file) > subjectDepth {
		return entry.IsDir()
	}
	info, err := fs.Stat(r.fsys, file)
	return err == nil && info.IsDir()
}

// listSubjectFolder adds the subjects of a folder: one, or one for each major version.
func (r *reader) listSubjectFolder(folder string, files []string) {
	registry, folderName := path.Dir(folder), path.Base(folder)
	lines := map[string][]versionFile{}
	var settingsFile string
	var others []string
	for _, file := range files {
		version, isVersion := discover.ParseVersion(stem(file))
		switch {
		case isVersion:
			name := discover.LineName(folderName, version)
			lines[name] = append(lines[name], versionFile{file, version})
		case discover.OwnName(file) != settingsName:
			others = append(others, file)
		case settingsFile == "" || path.Base(file) == settingsName:
			settingsFile = file
		}
	}
	for _, file := range others {
		r.copies[file] = len(lines) > 0 && discover.IsAlias(stem(file))
	}
	r.others = append(r.others, others...)
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		s := &subject{registry: registry, name: name, settingsFile: settingsFile}
		s.Files = r.number(lines[name])
		if name != folderName {
			s.Family = folderName
		}
		r.subjects = append(r.subjects, s)
	}
}

func stem(file string) string { return discover.Stem(path.Base(file)) }

// number returns the files by version. Plain versions keep their number, and those of a
// major version count from 1.
func (r *reader) number(line []versionFile) map[int]string {
	slices.SortStableFunc(line, func(a, b versionFile) int { return slices.Compare(a.version.Parts, b.version.Parts) })
	files := map[int]string{}
	number := 0
	for i, f := range line {
		if i > 0 && slices.Equal(f.version.Parts, line[i-1].version.Parts) {
			r.addDuplicate(f.file, files[number])
			continue
		}
		number++
		if f.version.Plain() {
			number = f.version.Parts[0]
		}
		files[number] = f.file
	}
	return files
}

// addDuplicate records a second file for one version: it is a copy if it says the same.
func (r *reader) addDuplicate(file, first string) {
	a, b := r.document(file), r.document(first)
	r.copies[file] = a.Err == nil && b.Err == nil && linkedParsers{}.SameText(a.Schema, b.Schema)
	if !r.copies[file] {
		r.Skipped[file] = fmt.Errorf("%s is not loaded, because %s is the same version: remove one of the two", file, first)
	}
}
