package validate

import (
	"context"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/evctl/evctl/internal/app/dump"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/bucket"
)

// A listing is what the arguments name: partitions of archives, and files without a known order.
type listing struct {
	archived   []archived
	readers    []*archiveReader // of archived, once they have been read
	loose      []Input
	skipped    []string // files of folders that do not look like event files
	tombstones int      // files with only the keys or headers of tombstones
	unordered  int      // files of partitions that reading has shown to take turns
}

// An archived is a partition of an archive, which is one stream.
type archived struct {
	*partitions.Partition
	excerpt bool // the arguments name one file, which stands for its own records only
}

// list expands the arguments. With asFiles, no local file is taken for a part of a partition.
func (r *Request) list(ctx context.Context, args []string, asFiles bool) (l listing, err error) {
	known := func(path string) bool { return !asFiles && partitions.Knows(path) }
	var files []string
	if files, l.skipped, err = findFiles(r.Dir, slices.DeleteFunc(slices.Clone(args), bucket.IsRemote), r.Options.Messages, known); err != nil {
		return l, err
	}
	local := localFiles{dir: r.Dir, typed: map[string]string{}}
	var objects []bucket.Object
	for _, file := range files {
		full, err := filepath.Abs(inDir(r.Dir, file))
		if info, missing := os.Stat(full); err != nil || missing != nil || !info.Mode().IsRegular() || !known(full) {
			l.addLoose(r.input(file))
		} else if name := strings.TrimPrefix(filepath.ToSlash(full), "/"); local.typed[name] == "" {
			local.typed[name] = file
			objects = append(objects, bucket.Object{Name: name, Size: info.Size()})
		}
	}
	l.addPartitions(local, partitions.Group(local, objects))
	for i, arg := range args {
		if bucket.IsRemote(arg) && !slices.Contains(args[:i], arg) {
			if err := l.addRemote(ctx, arg, Extensions(r.Options.Messages)); err != nil {
				return l, err
			}
		}
	}
	for i, a := range l.archived {
		a.Headers = r.Headers
		l.archived[i].excerpt = len(l.archived) == 1 && len(a.Files) == 1 && slices.Contains(args, a.first())
	}
	return l, nil
}

// addRemote adds the objects under an address, or else the one object that it names.
func (l *listing) addRemote(ctx context.Context, address string, exts []string) error {
	b, err := bucket.Open(ctx, address)
	if err != nil {
		return usage.Wrap(err, "")
	}
	objects, err := b.List(".")
	if err != nil {
		return err
	}
	if parent, name := path.Split(address); len(objects) == 0 && parent != "s3://" && name != "" {
		if b, err = bucket.Open(ctx, parent); err != nil {
			return err
		}
		if info, err := fs.Stat(b, name); err == nil {
			objects, exts = []bucket.Object{{Name: name, Size: info.Size()}}, append(exts, formatExt(name))
		}
	}
	before, archive := l.streams(), partitions.Group(b, objects)
	l.addPartitions(b, archive)
	for _, o := range archive.Other {
		if slices.Contains(exts, formatExt(o.Name)) || holdsEvents(o.Name, func() (bucket.File, error) { return bucket.OpenFile(b, o.Name) }) {
			l.addLoose(objectInput(b, o))
		} else {
			l.skipped = append(l.skipped, b.Address(o.Name))
		}
	}
	if l.streams() == before {
		return noEventFiles(address, exts)
	}
	return nil
}

func (l *listing) streams() int { return len(l.archived) + len(l.loose) }

func (l *listing) addLoose(in Input) {
	if partitions.HoldsTombstones(filepath.ToSlash(in.Name)) {
		l.tombstones++
	} else {
		l.loose = append(l.loose, in)
	}
}

func (l *listing) addPartitions(b bucket.Bucket, archive *partitions.Archive) {
	for _, p := range archive.Partitions {
		if !isDump(p) {
			l.archived = append(l.archived, archived{Partition: p})
			continue
		}
		for _, f := range p.Files {
			l.addLoose(objectInput(b, f.Object))
		}
	}
}

// isDump recognizes the dumps of tools such as kcat, if they are named as a sink's files are.
func isDump(p *partitions.Partition) bool {
	if p.Layout == partitions.Own {
		return false
	}
	r := p.Read(p.Files, 0)
	defer r.Close()
	first, err := r.Next()
	return err == nil && dump.NeedsAttach(first.Value)
}

func objectInput(b bucket.Bucket, o bucket.Object) Input {
	return Input{Name: b.Address(o.Name), Size: o.Size, Open: func() (io.ReadCloser, error) { return b.Open(o.Name) }}
}

// localFiles reads the files that the arguments name, wherever they are. Their names are
// absolute paths without the first slash. It cannot list or write.
type localFiles struct {
	bucket.Bucket
	dir   string
	typed map[string]string // the paths as the user gave them
}

func (f localFiles) Open(name string) (fs.File, error) { return os.Open(inDir(f.dir, f.typed[name])) }

func (f localFiles) Address(name string) string {
	if name == "." {
		return "/"
	}
	return f.typed[name]
}
