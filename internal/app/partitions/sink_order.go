package partitions

import (
	"bytes"
	"cmp"
	"io"
	"slices"
	"strconv"
	"strings"
)

// Interleaved reports whether a sink has spread the partition over folders by a field of the
// records. All its files then lack [Order].
func (p *Partition) Interleaved() bool { return p.interleaved }

func dividedByField(files []File) bool {
	fields := func(f File) []string { return slices.DeleteFunc(strings.Split(folderOf(f), "/"), isTime) }
	return slices.ContainsFunc(files, func(f File) bool { return !slices.Equal(fields(f), fields(files[0])) })
}

// MayHoldLate reports whether a sink has chosen the folder of f by a time or a field.
// The offsets between two records of f may then lie in another folder.
func (p *Partition) MayHoldLate(f File) bool {
	above := strings.Split(fullPath(p.bucket.Address(".")), "/") // the bucket's address may end in such folders
	folders := append(above[rootLength(above):], strings.Split(folderOf(f), "/")...)
	if p.Layout == Confluent { // its own folders lie below the topic's
		folders = folders[slices.Index(folders, p.Topic)+1:]
	}
	return slices.ContainsFunc(folders, func(folder string) bool {
		name, value, _ := strings.Cut(folder, "=")
		n, err := strconv.Atoi(value)
		whole := name == "partition" && err == nil && n == int(p.Number) || name == "topic" && value == p.Topic
		return dividesPartition(folder) && !whole
	})
}

// endsFolder reports whether the file behind p.Files[i] lies in another folder. A sink has one open
// file in each folder, so only such a file can hold a late record.
func (p *Partition) endsFolder(i int) bool {
	return i+1 < len(p.Files) && folderOf(p.Files[i+1]) != folderOf(p.Files[i])
}

// TakesTurns reports whether a sink went on writing f after it had begun a later file, as it does
// for a late record. The files of a topic that was created again overlap in the same way.
// A range that was written again after a restart is no turn: the later file begins with the same records.
// Unless the caller has set f.Next, only a file that ends its folder is compared.
func (p *Partition) TakesTurns(f File) bool {
	i, _ := slices.BinarySearchFunc(p.Files, f.First, func(g File, first int64) int { return cmp.Compare(g.First, first) })
	i += slices.IndexFunc(p.Files[i:], func(g File) bool { return g.Name == f.Name })
	if p.Layout == Own || i < 0 || f.Next == Unknown && !p.endsFolder(i) {
		return false
	}
	for _, g := range p.Files[i+1:] {
		if f.Next != Unknown && f.Next <= g.First {
			break
		}
		if overlaps, differs := p.overlap(f, g); differs || !overlaps {
			return differs
		}
	}
	return false
}

// overlap compares the end of f with the beginning of a later file.
func (p *Partition) overlap(f, g File) (overlaps, differs bool) {
	alone := func(f File) *Reader { return (&Partition{bucket: p.bucket, layout: p.layout}).Read([]File{f}, 0) }
	earlier, later := alone(f), alone(g)
	defer earlier.Close()
	defer later.Close()
	for {
		a, err := earlier.Next()
		if err != nil { // the caller's own reading reports a damaged file
			return overlaps, false
		}
		if overlaps = a.Offset >= g.First; overlaps {
			if b, err := later.Next(); err != nil || a.Offset != b.Offset || !bytes.Equal(a.Value, b.Value) {
				return true, err != io.EOF
			}
		}
	}
}
