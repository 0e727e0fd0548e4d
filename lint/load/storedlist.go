package load

// This file caches the answer of go list. Two hashes tell whether a stored answer is current.
// The key of the entry (listKey) covers the module's own files. The second hash (hashImported) covers the
// imported packages. Only the answer says where these are, so that hash is stored inside the entry.

import (
	"bytes"
	"encoding/gob"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/files/diskcache"
)

// A listEntry is a stored answer of go list.
type listEntry struct {
	Packages []*listed
	Imported diskcache.Key // see [Config.hashImported]
}

// storedList returns the stored answer if it is current. Otherwise it calls goList, and stores the answer.
func (c Config) storedList(settings map[string]string, goList func() ([]*listed, error)) ([]*listed, error) {
	if !c.canStoreList(settings) {
		return goList()
	}
	key := c.listKey(settings)
	if entry, ok := c.readList(key); ok {
		return entry.Packages, nil
	}
	packages, err := goList()
	// An error may go away without an edit, as after go mod download.
	if err != nil || slices.ContainsFunc(packages, hasError) {
		return packages, err
	}
	entry := listEntry{packages, c.hashImported(packages)}
	c.Texts = nil // compute the key again from the disk, which go list has just read
	editedMeanwhile := c.listKey(settings) != key
	var data bytes.Buffer
	if !editedMeanwhile && gob.NewEncoder(&data).Encode(entry) == nil {
		c.Store.Put(key, data.Bytes())
	}
	return packages, nil
}

func hasError(p *listed) bool { return p.Error != nil }

// canStoreList reports whether the key covers all inputs of go list.
func (c Config) canStoreList(settings map[string]string) bool {
	if c.Store == nil || settings == nil {
		return false
	}
	flags := settings["GOFLAGS"]
	readsOtherFiles := strings.Contains(flags, "-modfile") || strings.Contains(flags, "-overlay")
	listsModule := slices.Equal(c.Patterns, []string{"./..."}) && !c.Tests
	usesModules := settings["GO111MODULE"] != "off"
	return listsModule && usesModules && !readsOtherFiles
}

// readList returns an entry, and reports whether it is intact and current.
func (c Config) readList(key diskcache.Key) (entry listEntry, ok bool) {
	data, ok := c.Store.Get(key)
	if !ok || gob.NewDecoder(bytes.NewReader(data)).Decode(&entry) != nil {
		return entry, false
	}
	return entry, entry.Imported == c.hashImported(entry.Packages)
}

// listKey covers the settings, the module files, and the names and headers of the Go files below Dir.
// Embedded files do not count: go list resolves them only for fields that are not in [listFields].
func (c Config) listKey(settings map[string]string) diskcache.Key {
	in := newInputs(c)
	in.addValues("list", c.Salt, c.Dir, c.Tags, settings)
	for dir := c.Dir; ; dir = filepath.Dir(dir) {
		in.addModuleFiles(dir)
		if dir == filepath.Dir(dir) {
			break
		}
	}
	if work := settings["GOWORK"]; filepath.IsAbs(work) {
		in.addModuleFile(work)
		in.addModuleFiles(filepath.Dir(work))
	}
	in.addTree(c.Dir)
	return in.sum()
}

// hashImported covers the packages that the pattern does not match: the headers in a workspace's
// other modules and in vendored or replaced folders, and the presence of each downloaded module.
func (c Config) hashImported(packages []*listed) diskcache.Key {
	in := newInputs(c)
	for _, p := range packages {
		switch {
		case p.isDownloaded():
			_, err := os.Stat(p.Dir)
			in.addValues(err)
		case p.isEditable() && p.DepOnly:
			in.addFolder(p.Dir)
			in.addModuleBoundaries(p)
		}
	}
	return in.sum()
}
