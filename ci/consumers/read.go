package consumers

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/files/diskcache"
	"github.com/evctl/evctl/internal/text/password"
)

// Sources say where contracts are.
type Sources struct {
	Config  *config.Config
	Files   fs.FS // of the repository
	Guess   bool  // nobody chose where its own contracts are
	Offline bool  // ask no address
	// Tolerant skips a place outside the repository that cannot be read, as a hook must.
	Tolerant bool
	// Base is the base branch's configuration: only its addresses get the token. Nil means Config.
	Base *config.Config
	Now  time.Time // for the age of a list; may be zero
	// Copies is an optional folder that keeps each fetched list. With Offline, the lists are read from there.
	Copies string
}

// Read reads the contracts that a configuration names: the repository's own, and
// what stands in the places under consumers: folders with the contracts of
// others, in the repository or beside it, and lists that [JSON] wrote, as files
// or at an address. Of one service that several tell of, the first counts. A
// place that is not there is a [*PlaceError].
func Read(ctx context.Context, s Sources) (*Declared, error) {
	files, err := contracts.Files(s.Files, s.Config.Contracts, s.Guess, s.Config.Consumers...)
	if err != nil {
		return nil, err
	}
	d := &Declared{}
	if err := d.read(s.Files, files); err != nil {
		return nil, err
	}
	for i := range d.Consumers {
		d.Consumers[i].Own = true
	}
	for _, c := range d.Contracts {
		d.Published = append(d.Published, c.Spec.Publishes...)
	}
	for i, place := range s.Config.Consumers {
		err := d.readPlace(ctx, s, place)
		_, unreadable := errors.AsType[*PlaceError](err)
		if unreadable && s.Tolerant && !fs.ValidPath(place) {
			d.Unasked = append(d.Unasked, place)
		} else if err != nil {
			return nil, fmt.Errorf("%s: %w", s.Config.Position("consumers", i), password.HideIn(err, place))
		}
	}
	slices.SortFunc(d.Contracts, func(a, b *service.Contract) int { return strings.Compare(a.Metadata.Name, b.Metadata.Name) })
	order(d.Consumers)
	return d, nil
}

func (d *Declared) readPlace(ctx context.Context, s Sources, place string) error {
	switch {
	case IsAddress(place) && s.Offline:
		if text, has := s.copies().Get(diskcache.KeyOf([]byte(place))); has {
			return d.readList(ctx, s, place, text)
		}
		d.Unasked = append(d.Unasked, place)
		return nil
	case IsAddress(place):
		return d.readAddress(ctx, s, place)
	case path.Ext(place) == ".json":
		text, err := readFile(s, place)
		if err != nil {
			return err
		}
		if err := d.readList(ctx, s, place, text); err != nil {
			return &PlaceError{place, "not a valid consumer list: " + err.Error()}
		}
		return nil
	}
	return d.readFolder(s.Config, s.Files, place)
}

func (d *Declared) readList(ctx context.Context, s Sources, name string, text []byte) error {
	list, err := parseList(name, text)
	d.addList(list.consumers, func(repository string) bool { return isNamed(ctx, s.Config.Root, repository) })
	d.Groups = append(d.Groups, list.groups.Groups...)
	d.Lists = append(d.Lists, text)
	d.Notes = append(d.Notes, list.notes(name, s.Now)...)
	return err
}

// readFile reads a list from the repository, or from disk where it lies outside.
func readFile(s Sources, file string) ([]byte, error) {
	from, name := s.Files, file
	if !fs.ValidPath(file) {
		from, name = confined.Dir(filepath.Join(s.Config.Root, filepath.FromSlash(path.Dir(file)))), path.Base(file)
	}
	info, err := fs.Stat(from, name)
	switch {
	case confined.Refused(err):
		return nil, &PlaceError{file, linkOut}
	case err != nil || !info.Mode().IsRegular():
		return nil, &PlaceError{file, "no such file"}
	case info.Size() > MaxList:
		return nil, &PlaceError{file, fmt.Sprintf("%d bytes are over the limit of %d", info.Size(), MaxList)}
	}
	return fs.ReadFile(from, name)
}

const linkOut = "a symbolic link leads out of the repository (name its target under consumers instead)"

// A PlaceError is a place under consumers that cannot be read.
type PlaceError struct{ Place, Why string }

func (e *PlaceError) Error() string {
	return e.Place + ": " + e.Why + ", so the consumers declared there are unknown"
}

// readFolder reads the contracts of other repositories. Their files are named
// as seen from this one's root.
func (d *Declared) readFolder(cfg *config.Config, fsys fs.FS, folder string) error {
	from, below, prefix := fsys, folder, ""
	if !isFolder(fsys, folder) { // not in git, or outside of it
		disk := filepath.Join(cfg.Root, filepath.FromSlash(folder))
		if confined.Check(cfg.Root, disk) != nil {
			return &PlaceError{folder, linkOut}
		}
		if info, err := os.Stat(disk); err != nil || !info.IsDir() {
			return &PlaceError{folder, "not a directory of contracts"}
		}
		from, below, prefix = confined.Dir(disk), ".", folder
	}
	files, err := contracts.FilesBelow(from, below)
	if err != nil {
		return err
	}
	return d.read(named{from, prefix}, prefixed(prefix, files))
}

func (d *Declared) read(fsys fs.FS, files []string) error {
	list, found, err := contracts.Declared(fsys, files)
	d.add(list)
	d.Unread = append(d.Unread, found...)
	return err
}

func isFolder(fsys fs.FS, name string) bool {
	info, err := fs.Stat(fsys, name)
	return err == nil && info.IsDir()
}

func prefixed(prefix string, files []string) []string {
	if prefix == "" {
		return files
	}
	out := make([]string, len(files))
	for i, file := range files {
		out[i] = path.Join(prefix, file)
	}
	return out
}

// named is a folder whose files go by names that begin with a prefix.
type named struct {
	fs.FS
	prefix string
}

func (n named) Open(name string) (fs.File, error) {
	if n.prefix != "" {
		name = strings.TrimPrefix(name, n.prefix+"/")
	}
	return n.FS.Open(name)
}
