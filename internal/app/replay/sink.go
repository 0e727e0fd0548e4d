package replay

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/bucket"
	"github.com/evctl/evctl/internal/kafka"
)

// A measured file has what the name of a sink's file does not say: its last offset and its times.
type measured struct {
	partitions.File
	lacks               partitions.Parts
	doubt               partitions.Doubt
	gaps                int64     // offsets without a record, between its first and last records
	firstTime, lastTime time.Time // of its first and last records
}

// measure reads the files of a piece whole.
func measure(ctx context.Context, a *partitions.Partition, files ...partitions.File) (measured, error) {
	reader, m := a.Read(files, 0), measured{File: files[0]}
	defer reader.Close()
	m.Next = m.First
	err := drain(ctx, reader.Next, func(r kafka.Record) error {
		if m.Next == m.First {
			m.firstTime, m.MinTime = r.Time, r.Time
		}
		about := reader.About()
		m.lacks, m.doubt = m.lacks|about.Lacks, about.Doubt
		if m.gaps += max(r.Offset-m.Next, 0); r.Time.Before(m.MinTime) {
			m.MinTime = r.Time
		}
		if m.Next, m.lastTime = r.Offset+1, r.Time; r.Time.After(m.MaxTime) {
			m.MaxTime = r.Time
		}
		return nil
	})
	if err == nil && a.TakesTurns(m.File) {
		m.lacks |= partitions.Order
	}
	return m, err
}

// checkHeaderSettings refuses a target that earlier runs have written with other settings, which may have been wrong.
// A run without a converter has copied only headers that need none.
//
// --assume-reconfigured is needed until each partition has got a further record. A run on the older
// files alone stops at a quarantined event whose correction lies behind the change of settings. That run
// then needs the topic too, or older files whose headers are rewritten in the newer form.
func (j *Job) checkHeaderSettings() error {
	for _, p := range j.parts {
		before := p.saved.HeaderSettings
		if j.archived && p.saved.Archived && (differ(before.Converter, j.headers.Converter) || !before.SameNames(j.headers)) {
			return refuse("repeat those flags; if they were wrong, "+newTarget+"; if the sink's settings changed where that run ended, pass --assume-reconfigured",
				"%s/%d was written with %s", j.target, p.number, cmp.Or(before.String(), "no header flags"))
		}
	}
	return nil
}

func (j *Job) noteTombstones(unknown []bucket.Object) {
	if slices.ContainsFunc(unknown, func(o bucket.Object) bool {
		return partitions.HoldsTombstones(o.Name) && strings.HasPrefix(path.Base(o.Name), j.source.Topic+"+")
	}) {
		j.warn("archived tombstones are not replayed: the sink keeps them in a folder of their own, without their place in the partition")
	}
}
