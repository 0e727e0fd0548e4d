package envelope

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/evctl/evctl/envelope/internal/ordering"
)

const (
	shardCount = 256       // a power of two
	shardRoom  = 1 << 14   // bytes of one that are kept in memory
	maxShard   = 1_000_000 // versions of one that are compared, about 250 bytes each while they are
)

// A label holds the texts that name an event, each of at most maxLabel bytes.
type label struct{ kind, name, id, eventType, occurred string }

const maxLabel = 1 << 10

func (l label) aggregate() string { return l.kind + "/" + l.name }

// A survivor is the event of a version that has the highest epoch, of a dump.
type survivor struct {
	epoch, version int64
	content        uint64
	line           int64
	time           int64 // in Unix microseconds
	label                // without occurred
}

// shards hold the events of a dump, apart by the versions that they are of: in
// memory while they are few, else in files.
type shards struct {
	dir    string // of the files; empty while there are none
	memory [shardCount][]byte
	filed  [shardCount]bool
}

// fixed is the length of what stands before the label's texts, in bytes.
const fixed = 16 + 5*8 + 4*2

func (s *shards) add(place ordering.Digest, v survivor) error {
	i := int(place.High >> 56)
	b := s.memory[i]
	for _, n := range [...]uint64{place.High, place.Low, uint64(v.epoch), uint64(v.version), v.content, uint64(v.line), uint64(v.time)} {
		b = binary.BigEndian.AppendUint64(b, n)
	}
	texts := [...]string{v.kind, v.name, v.id, v.eventType}
	for _, text := range texts {
		b = binary.BigEndian.AppendUint16(b, uint16(min(len(text), maxLabel)))
	}
	for _, text := range texts {
		b = append(b, text[:min(len(text), maxLabel)]...)
	}
	s.memory[i] = b
	if len(s.memory[i]) < shardRoom {
		return nil
	}
	return s.file(i)
}

// file moves what memory holds of a shard into its file.
func (s *shards) file(i int) (err error) {
	if s.dir == "" {
		if s.dir, err = os.MkdirTemp("", "evctl-forks-"); err != nil {
			return err
		}
	}
	f, err := os.OpenFile(s.path(i), os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(s.memory[i])
	s.memory[i], s.filed[i] = s.memory[i][:0], true
	return errors.Join(err, f.Close())
}

func (s *shards) path(i int) string { return filepath.Join(s.dir, strconv.Itoa(i)) }

// A shard is the part of a dump that is compared at once.
type shard struct {
	survivors map[ordering.Digest]survivor
	// twins are the other events of a survivor's version and epoch, such as its correction.
	twins map[ordering.Digest][]survivor
	left  int // events that did not fit
}

// holds reports whether the event is a survivor or a twin.
func (s shard) holds(place ordering.Digest, id string) bool {
	v, ok := s.survivors[place]
	return ok && v.id == id || slices.ContainsFunc(s.twins[place], func(v survivor) bool { return v.id == id })
}

// maxTwins bounds those of one version.
const maxTwins = 100

func (s *shards) load(i int) (shard, error) {
	found := shard{survivors: map[ordering.Digest]survivor{}, twins: map[ordering.Digest][]survivor{}}
	err := s.each(i, func(place ordering.Digest, v survivor) error {
		switch before, seen := found.survivors[place]; {
		case !seen && len(found.survivors) == maxShard:
			found.left++
		case !seen || v.epoch > before.epoch:
			found.survivors[place] = v
			delete(found.twins, place)
		case v.epoch < before.epoch || found.holds(place, v.id):
		case len(found.twins[place]) == maxTwins:
			found.left++
		default:
			found.twins[place] = append(found.twins[place], v)
		}
		return nil
	})
	return found, err
}

// each visits what add has put into a shard.
func (s *shards) each(i int, visit func(ordering.Digest, survivor) error) error {
	var r io.Reader = bytes.NewReader(s.memory[i])
	if s.filed[i] {
		f, err := os.Open(s.path(i))
		if err != nil {
			return err
		}
		defer f.Close()
		r = io.MultiReader(bufio.NewReaderSize(f, 1<<16), r)
	}
	var head [fixed]byte
	var room [4 * maxLabel]byte
	number := func(n int) uint64 { return binary.BigEndian.Uint64(head[8*n:]) }
	for {
		if _, err := io.ReadFull(r, head[:]); err == io.EOF {
			return nil
		} else if err != nil {
			return fmt.Errorf("read temporary file: %w", err)
		}
		var ends [5]int
		for n := range 4 {
			ends[n+1] = min(len(room), ends[n]+int(binary.BigEndian.Uint16(head[fixed-8+2*n:])))
		}
		if _, err := io.ReadFull(r, room[:ends[4]]); err != nil {
			return fmt.Errorf("read temporary file: %w", err)
		}
		text := string(room[:ends[4]])
		l := label{kind: text[:ends[1]], name: text[ends[1]:ends[2]], id: text[ends[2]:ends[3]], eventType: text[ends[3]:]}
		if err := visit(ordering.Digest{High: number(0), Low: number(1)}, survivor{int64(number(2)), int64(number(3)), number(4), int64(number(5)), int64(number(6)), l}); err != nil {
			return err
		}
	}
}

// close removes the files.
func (s *shards) close() error {
	if s.dir == "" {
		return nil
	}
	return os.RemoveAll(s.dir)
}
