package git

import "io/fs"

// Files is a Tree whose symbolic links can be read.
type Files struct{ *Tree }

var _ fs.ReadLinkFS = Files{}

// Len returns the number of files.
func (t Files) Len() int { return len(t.files) }

// Links returns the paths of all symbolic links.
func (t Files) Links() []string {
	var links []string
	for _, f := range t.files {
		if f.mode == symlink {
			links = append(links, f.path)
		}
	}
	return links
}

// ReadLink returns the target of a symbolic link.
func (t Files) ReadLink(name string) (string, error) {
	i, ok := t.search(name)
	if !ok || t.files[i].mode != symlink {
		return "", &fs.PathError{Op: "readlink", Path: name, Err: fs.ErrInvalid}
	}
	target, err := t.repo.Blob(t.files[i].id)
	return string(target), err
}

// Lstat describes a file without following a symbolic link.
func (t Files) Lstat(name string) (fs.FileInfo, error) {
	e, err := t.find("lstat", name)
	if err != nil {
		return nil, err
	}
	return e.Info()
}
