package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/internal/framing"
	"github.com/evctl/evctl/envelope/internal/ordering"
	"github.com/evctl/evctl/envelope/rules"
)

// A Dump is a stream of events, with the file name to use in positions.
type Dump struct {
	Name string
	Read io.Reader

	// Records and JSON, if set, are used instead of Read, as in a [Stream].
	Records func() (Record, error)
	JSON    func(record []byte) ([]byte, error)
}

func (d Dump) stream() Stream {
	return Stream{Name: d.Name, Reader: d.Read, Records: d.Records, JSON: d.JSON}
}

// frames returns what gives one event after another, with the time of its record, then
// io.EOF. A record that is no event has no text.
func (s *stream) frames(ctx context.Context) func() (frame, time.Time, error) {
	var stored time.Time
	read := func(f *frame) error {
		r, err := s.record(ctx, f)
		stored = r.Time
		return err
	}
	if s.Records == nil {
		read = frameReader(framing.New(s.Reader, s.checker.options.MaxBytes))
	}
	return func() (f frame, _ time.Time, err error) {
		if err = read(&f); err == nil && s.JSON != nil {
			if f.Text, err = s.JSON(f.Text); err != nil {
				return frame{Frame: framing.Frame{Line: f.Line}}, stored, nil
			}
			f.Size = len(f.Text)
		}
		return f, stored, err
	}
}

const maxForks = 10_000 // that are reported

// A ForkSummary holds the counts of a comparison of two dumps.
type ForkSummary struct {
	Events     int // read from both
	Both       int // aggregate versions that are in both dumps
	Forks      int
	Unreported int // forks beyond the first ten thousand
	Unordered  int // events without a valid id, aggregate or version
	Untracked  int // events not compared because of the memory limit
}

// Forks compares two dumps of one stream, such as those of two regions. It reports
// each aggregate version whose epoch or content differs, in the order of the second
// dump. It checks nothing else, and needs no schemas. An error means that a dump could
// not be read to its end.
//
// Memory use does not grow with the dumps. Above about 30,000 events, Forks keeps its
// state in temporary files until it returns: 64 bytes plus the event's id, type and
// aggregate per event.
func (c *Checker) Forks(ctx context.Context, first, second Dump, report func(evctl.Finding)) (sum ForkSummary, err error) {
	return c.Compare(ctx, first.stream(), second.stream(), report, nil)
}

// Compare is [Checker.Forks] for streams, of which it uses the input, Place, Framed, Decode
// and JSON. If visit is set, Compare calls it once for each event of the first stream, in no
// fixed order: first for the events whose version the second stream has, then for the others.
// An error of visit ends the comparison.
func (c *Checker) Compare(ctx context.Context, first, second Stream, report func(evctl.Finding), visit func(Match) error) (sum ForkSummary, err error) {
	f := forks{options: c.options, fast: c.fast, visit: visit}
	defer func() { err = errors.Join(err, f.mine.close(), f.other.close(), f.lone.close(), f.versions.close()) }()
	a, b := c.newStream(first), c.newStream(second)
	if err := f.read(ctx, a, &f.mine); err != nil {
		return f.summary, err
	}
	if err := f.read(ctx, b, &f.other); err != nil {
		return f.summary, err
	}
	for _, step := range []func(shard int) error{f.compare, f.visitLone} {
		for i := range shardCount {
			if err := cmp.Or(ctx.Err(), step(i)); err != nil {
				return f.summary, fmt.Errorf("compare %s with %s: %w", second.Name, first.Name, err)
			}
		}
	}
	f.keepFirst()
	for _, pair := range f.found {
		finding := fork(a, b, pair)
		if adjust(&finding, c.options.Rules) {
			report(finding)
		}
	}
	f.summary.Unreported = f.summary.Forks - len(f.found)
	return f.summary, nil
}

type forks struct {
	options     Options
	fast        *fastValidator
	summary     ForkSummary
	mine, other shards // by version
	found       []pair

	visit          func(Match) error
	lone, versions shards // by aggregate: the versions that only mine has, and all those of other
	oldest, epoch  int64  // the least time and the highest epoch of the stream that was read last
}

// A pair are two events of one version that differ.
type pair struct{ mine, other survivor }

// read takes a dump. One of events of which none can be compared is an error: it
// may be no dump at all.
func (f *forks) read(ctx context.Context, dump *stream, into *shards) error {
	events, unordered := f.summary.Events, f.summary.Unordered
	f.oldest, f.epoch = math.MaxInt64, 0
	for next := dump.frames(ctx); ; {
		frame, stored, err := next()
		if err == io.EOF {
			if n := f.summary.Events - events; n > 0 && f.summary.Unordered-unordered == n {
				return fmt.Errorf("read %s: no event has a valid id, aggregate and aggregate version", dump.Name)
			}
			return nil
		}
		if err == nil {
			err = ctx.Err()
		}
		if err == nil {
			err = f.add(into, frame, stored)
		}
		if err != nil {
			return fmt.Errorf("read %s: %w", dump.Name, err)
		}
	}
}

func (f *forks) add(into *shards, fr frame, stored time.Time) error {
	f.summary.Events++
	s, l, ok := f.fast.ordered(fr)
	if !ok {
		s, l, ok = f.parsed(fr)
	}
	if !ok {
		f.summary.Unordered++
		return nil
	}
	if stored.IsZero() {
		stored = timeOf([]byte(l.occurred))
	}
	v := survivor{s.Epoch, s.Version, uint64(s.Content), int64(fr.Line), stored.UnixMicro(), l}
	f.oldest, f.epoch = min(f.oldest, v.time), max(f.epoch, v.epoch)
	s.Epoch = 0 // the same place in every epoch
	return into.add(s.Place(), v)
}

// parsed returns the stamp and the label of any event.
func (f *forks) parsed(fr frame) (s ordering.Stamp, l label, ok bool) {
	j := &fullValidator{options: f.options}
	if fr.Size > f.options.MaxBytes || !j.parse(fr.Text) {
		return ordering.Stamp{}, label{}, false
	}
	s, ok = stampOf(j.event, fr.Text, fr.Line)
	text := j.event.TextOf
	return s, label{text("aggregate_type"), text("aggregate_id"), text("event_id"), text("event_type"), text("occurred_at")}, ok
}

// compare looks at one shard of both dumps.
func (f *forks) compare(i int) error {
	mine, err := f.mine.load(i)
	if err != nil {
		return err
	}
	other, err := f.other.load(i)
	if err != nil {
		return err
	}
	f.summary.Untracked += mine.left + other.left
	for place, a := range mine.survivors {
		b, ok := other.survivors[place]
		if !ok {
			continue
		}
		f.summary.Both++
		if corrected := f.visit != nil && a.id != b.id && mine.holds(place, b.id); !corrected && (a.epoch != b.epoch || a.content != b.content) {
			f.summary.Forks++
			f.found = append(f.found, pair{a, b})
		}
	}
	if len(f.found) > 2*maxForks {
		f.keepFirst()
	}
	return f.visitShared(mine, other)
}

// keepFirst sorts what was found, and drops what is not reported.
func (f *forks) keepFirst() {
	slices.SortFunc(f.found, func(a, b pair) int {
		return cmp.Or(cmp.Compare(a.other.line, b.other.line), cmp.Compare(a.mine.line, b.mine.line), // an array may stand on one line
			cmp.Compare(a.other.kind, b.other.kind), cmp.Compare(a.other.name, b.other.name), cmp.Compare(a.other.version, b.other.version))
	})
	f.found = f.found[:min(len(f.found), maxForks)]
}

func fork(first, second *stream, p pair) evctl.Finding {
	what := "different content in the two dumps"
	if p.mine.epoch != p.other.epoch {
		what = fmt.Sprintf("epoch %d in this dump and epoch %d in the other", p.other.epoch, p.mine.epoch)
	}
	f := rules.Fork.At(second.start(p.other.line),
		"version %d of %s has %s", p.other.version, quote(p.other.aggregate()), what)
	f.Path, f.Key = "/aggregate_version", fmt.Sprintf("%s@%d", p.other.aggregate(), p.other.version)
	f.Related = []evctl.Related{{Position: first.start(p.mine.line), Message: "the same version in the other dump"}}
	return f
}

// start returns the position of the event on a line.
func (s *stream) start(line int64) evctl.Position {
	return s.at(evctl.Position{File: s.Name, Line: 1, Column: 1}, frame{Frame: framing.Frame{Line: int(line)}})
}
