package git

import (
	"encoding/hex"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/confined"
)

// Files is a Tree whose symbolic links can be read.
type Files struct{ *Tree }

var _ fs.ReadLinkFS = Files{}

// WorkTree returns the files that are checked out in the tree's repository, without hidden submodules.
func (t Files) WorkTree() fs.FS { return Visible(t.repo, confined.Dir(t.repo.root)) }

// Len returns the number of files.
func (t Files) Len() int { return len(t.files) }

// Has reports whether there is a file or a link of a name. It reads no blob.
func (t Files) Has(name string) bool {
	_, found := t.search(name)
	return found
}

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

// ReadFiles returns the files of a commit, given by its full id, without starting a
// process. Folders are kept by their id, so reading many commits of a history costs
// little more than what they change.
func ReadFiles(r *Repo, commit string) (Files, error) {
	t := &Tree{repo: r}
	if last := r.lastTree.Load(); last != nil {
		t.files = make([]listed, 0, len(last.files))
	}
	if err := t.addFolder("", commit+"^{tree}", len(commit)/2); err != nil {
		return Files{}, err
	}
	t.sort()
	return Files{t}, nil
}

func (t *Tree) addFolder(prefix, id string, idBytes int) error {
	entries, err := t.repo.folder(id, idBytes)
	for _, e := range entries {
		if e.mode != folderMode {
			t.add(prefix+e.path, e.mode, e.id)
		} else if err := t.addFolder(prefix+e.path+"/", e.id, idBytes); err != nil {
			return err
		}
	}
	return err
}

// blobAt returns the object id of a regular file of a commit, or "".
func (r *Repo) blobAt(commit, file string) (string, error) {
	found, err := r.entryAt(commit, file)
	if err != nil || !isRegular(found.mode) {
		return "", err
	}
	return found.id, nil
}

// BlobsIn returns the object ids of the regular files directly in a folder of a commit, by path. It starts no process.
func BlobsIn(r *Repo, commit, folder string) (map[string]string, error) {
	found, err := r.entryAt(commit, folder)
	if err != nil || found.mode != folderMode {
		return nil, err
	}
	entries, err := r.folder(found.id, len(commit)/2)
	blobs := map[string]string{}
	for _, e := range entries {
		if isRegular(e.mode) {
			blobs[folder+"/"+e.path] = e.id
		}
	}
	return blobs, err
}

// entryAt returns what a commit has at a path, or the zero value. It reads only the folders above the path.
func (r *Repo) entryAt(commit, file string) (listed, error) {
	found := listed{mode: folderMode, id: commit + "^{tree}"}
	for name := range strings.SplitSeq(file, "/") {
		if found.mode != folderMode {
			return listed{}, nil
		}
		entries, err := r.folder(found.id, len(commit)/2)
		if err != nil {
			return listed{}, err
		}
		at := slices.IndexFunc(entries, func(e listed) bool { return e.path == name })
		if at < 0 {
			return listed{}, nil
		}
		found = entries[at]
	}
	return found, nil
}

// folderMode is a folder's mode in a tree object.
const folderMode = "40000"

// folder parses a tree object: for each entry a mode, a space, a name, NUL and an id.
func (r *Repo) folder(id string, idBytes int) ([]listed, error) {
	if entries, ok := r.folders.Load(id); ok {
		return entries.([]listed), nil
	}
	raw, err := r.Blob(id)
	if err != nil {
		return nil, err
	}
	var entries []listed
	for rest := string(raw); rest != ""; {
		head, tail, _ := strings.Cut(rest, "\x00")
		mode, name, ok := strings.Cut(head, " ")
		if !ok || len(tail) < idBytes {
			return nil, fmt.Errorf("git: tree %s is malformed", id)
		}
		entries = append(entries, listed{name, mode, hex.EncodeToString([]byte(tail[:idBytes]))})
		rest = tail[idBytes:]
	}
	r.folders.Store(id, entries)
	return entries, nil
}
