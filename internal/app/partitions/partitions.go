// Package partitions reads an archive of topics as partitions: sequences of
// records, whichever program wrote the files. The listing is the manifest.
//
// Call [List], then [Partition.Read].
package partitions

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/bucket"
)

// Unknown stands for an offset that a file's name does not give.
const Unknown = -1

// An Archive is the listing of a bucket.
type Archive struct {
	Partitions []*Partition    // by topic, then number
	Other      []bucket.Object // files of no known layout
}

// A Partition is the files that one layout keeps of one partition of a topic.
type Partition struct {
	ID
	Files []File // by First, then the longest first; they may overlap

	Headers HeaderSettings // of a sink; set them before reading

	bucket bucket.Bucket
	layout layout
	marks  []File

	interleaved bool
}

// An ID tells partitions apart. A bucket may hold several archives of one topic.
type ID struct {
	Layout string // [Own], or the name of a sink
	Root   string // the path above the layout's own folders
	Topic  string
	Number int32
}

// A File holds the records at offsets from First up to Next, without Next.
type File struct {
	bucket.Object
	First, Next      int64           // Next may be Unknown
	MinTime, MaxTime time.Time       // of its records, both inclusive; zero if unknown
	Beside           []bucket.Object // files with further parts of the same records
	Unpaired         Parts           // that lie beside other files of the topic, and not beside this one
	Lost             Parts           // those of them that lie beside an earlier file of the partition

	role role
}

// A role is what a listed file is to its partition.
type role int

const (
	holdsRecords role = iota
	liesBeside        // joins Beside of the file in its folder that has the same First
	marksBegin        // the archive began at First
	marksReached      // the archive had reached First
	marksLoss         // an operator accepted that the offsets are lost
)

// A layout is how one program names and fills its files.
type layout struct {
	name string
	// parse reads a file's full path, with slashes. It leaves ID.Layout and File.Object empty.
	parse func(path string) (ID, File, bool)
	open  func(p *Partition, f File) (rows, error)
}

// layouts lists all; the first that knows a name has the file.
func layouts() []layout {
	return []layout{
		{Own, parseOwn, openOwn},
		{Confluent, parseConfluent, openConfluent},
		{Aiven, parseAiven, openAiven},
	}
}

// Knows reports whether a local path is that of a file in some layout.
func Knows(path string) bool {
	path = fullPath(path)
	return slices.ContainsFunc(layouts(), func(l layout) bool { _, _, ok := l.parse(path); return ok })
}

// List groups the files at and below dir, "." for all, by their names. It opens none.
func List(b bucket.Bucket, dir string) (*Archive, error) {
	objects, err := b.List(dir)
	if err != nil {
		return nil, err
	}
	return Group(b, objects), nil
}

// Group is [List] for files that the caller has listed.
func Group(b bucket.Bucket, objects []bucket.Object) *Archive {
	a, byID, known := &Archive{}, map[ID]*Partition{}, layouts()
	root := fullPath(b.Address("."))
	add := func(o bucket.Object) bool {
		for _, l := range known {
			if id, f, ok := l.parse(root + "/" + o.Name); ok {
				id.Layout, f.Object = l.name, o
				if byID[id] == nil {
					byID[id] = &Partition{ID: id, bucket: b, layout: l}
					a.Partitions = append(a.Partitions, byID[id])
				}
				byID[id].Files = append(byID[id].Files, f)
				return true
			}
		}
		return false
	}
	for _, o := range objects {
		if !add(o) {
			a.Other = append(a.Other, o)
		}
	}
	for _, p := range a.Partitions {
		p.arrange()
	}
	findUnpaired(a.Partitions)
	slices.SortFunc(a.Partitions, func(p, q *Partition) int {
		return cmp.Or(cmp.Compare(p.Topic, q.Topic), cmp.Compare(p.Root, q.Root), cmp.Compare(p.Layout, q.Layout), cmp.Compare(p.Number, q.Number))
	})
	return a
}

// fullPath includes the folders above a bucket, which may name the topic and the partition.
func fullPath(address string) string {
	if abs, err := filepath.Abs(address); err == nil && !bucket.IsRemote(address) {
		address = filepath.ToSlash(abs)
	}
	return strings.TrimSuffix(address, "/")
}

// arrange sorts the files by offset and role. One that lies beside no file takes the
// place of the missing file, so that reading it fails.
func (p *Partition) arrange() {
	all := p.Files
	p.Files = nil
	slices.SortStableFunc(all, func(f, g File) int {
		return cmp.Or(cmp.Compare(f.First, g.First), cmp.Compare(folderOf(f), folderOf(g)), cmp.Compare(f.role, g.role), cmp.Compare(g.Next, f.Next))
	})
	for _, f := range all {
		last := len(p.Files) - 1
		switch {
		case f.role == holdsRecords:
			p.Files = append(p.Files, f)
		case f.role != liesBeside:
			p.marks = append(p.marks, f)
		case last >= 0 && p.Files[last].First == f.First && folderOf(p.Files[last]) == folderOf(f):
			p.Files[last].Beside = append(p.Files[last].Beside, f.Object)
		default:
			p.Files = append(p.Files, f)
		}
	}
	p.interleaved = dividedByField(p.Files)
}

func folderOf(f File) string { return f.Name[:strings.LastIndex(f.Name, "/")+1] }

// Overlapping returns p.Files[i] and the next files, as far as their names show an overlap.
// A [Reader] must get them together. Whole has the offsets and the times of all.
func (p *Partition) Overlapping(i int) (whole File, files []File) {
	whole, n := p.Files[i], i+1
	for ; n < len(p.Files) && p.Files[n].First < whole.Next; n++ {
		f := p.Files[n]
		whole.Next = max(whole.Next, f.Next)
		whole.MinTime = slices.MinFunc([]time.Time{whole.MinTime, f.MinTime}, time.Time.Compare)
		whole.MaxTime = slices.MaxFunc([]time.Time{whole.MaxTime, f.MaxTime}, time.Time.Compare)
	}
	return whole, p.Files[i:n]
}

// Address returns the path or URL of a file.
func (p *Partition) Address(f File) string { return p.bucket.Address(f.Name) }

// Between returns the files that may hold a record with a time from from up to to,
// without to. A zero time is no bound. Times are not monotonic, so the files need not be adjacent.
func (p *Partition) Between(from, to time.Time) []File {
	return slices.DeleteFunc(slices.Clone(p.Files), func(f File) bool {
		return !f.MaxTime.IsZero() && (f.MaxTime.Before(from) || !to.IsZero() && !f.MinTime.Before(to))
	})
}
