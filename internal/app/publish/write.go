package publish

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/evctl/evctl/internal/files/atomicfile"
	"github.com/evctl/evctl/internal/files/filelock"
)

// writeFolders writes every file into a draft folder below root before it moves any into
// place, so that a full disk or a file in the way changes nothing.
func writeFolders(root string, folders []folder) error {
	if len(folders) == 0 {
		return nil
	}
	if err := os.MkdirAll(root, 0o755); err != nil {
		return atomicfile.Failed(root, err)
	}
	unlock, err := filelock.Lock(root)
	if err != nil {
		return err
	}
	defer unlock()
	draft, err := os.MkdirTemp(root, ".pull-")
	if err != nil {
		return atomicfile.Failed(root, err)
	}
	defer os.RemoveAll(draft)
	var moves []string
	for _, f := range folders {
		paths, err := f.stage(draft, root)
		if err != nil {
			return err
		}
		moves = append(moves, paths...)
	}
	for _, name := range moves {
		if err := os.Rename(filepath.Join(draft, name), filepath.Join(root, name)); err != nil {
			return atomicfile.Failed(filepath.Join(root, name), err)
		}
	}
	return nil
}

// stage writes the folder below draft, and returns the paths to move below root: the
// folder if it is new, else its files.
func (f folder) stage(draft, root string) (moves []string, err error) {
	target := filepath.Join(root, f.name)
	info, err := os.Lstat(target)
	exists := err == nil
	if exists && !info.IsDir() {
		return nil, atomicfile.Failed(target, errors.New("not a folder"))
	}
	if err := os.Mkdir(filepath.Join(draft, f.name), 0o755); err != nil {
		return nil, atomicfile.Failed(target, err)
	}
	for _, file := range f.files {
		name := filepath.Join(f.name, file.name)
		if _, err := os.Lstat(filepath.Join(root, name)); err == nil && !file.replace {
			return nil, atomicfile.Failed(filepath.Join(root, name), fs.ErrExist)
		}
		if err := os.WriteFile(filepath.Join(draft, name), file.text, 0o644); err != nil {
			return nil, atomicfile.Failed(filepath.Join(root, name), err)
		}
		moves = append(moves, name)
	}
	if !exists {
		return []string{f.name}, nil
	}
	return moves, nil
}
