package evidence

import "io/fs"

// Lacks reports whether no file of the service in a folder has a wanted text. The files are
// those of its [State]. A part that cannot be read, such as a submodule, may have the text.
func (t Tree) Lacks(folder string, isWanted func(text []byte) bool) bool {
	w, err := t.walk(folder, nil)
	if err != nil {
		return false
	}
	for name := range w.digests {
		if _, err := fs.ReadLink(t.FS, name); err == nil { // the walk has the link's target
			continue
		}
		if text, err := fs.ReadFile(t.FS, name); err != nil || isWanted(text) {
			return false
		}
	}
	return true
}
