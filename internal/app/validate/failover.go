package validate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// runForks compares the old side of a failover with the new one.
func (r *Request) runForks(ctx context.Context, cfg *config.Config) (out report.Report, err error) {
	if len(r.Args) != 1 {
		return out, usage.Errorf("evctl validate --fork-of OLD NEW", "--fork-of compares with one dump, got %d", len(r.Args))
	}
	if cfg == nil {
		cfg = config.Default()
	}
	if err := resolveRules(cfg); err != nil {
		return out, err
	}
	store, err := sources.OpenStore(ctx, cfg) // its schemas decode Avro and Protobuf values
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	source, err := schemasOf(cfg, store)
	if err != nil {
		return out, err
	}
	opener, err := newOpener(ctx, r.Options.Messages, cfg.Envelope.MaxBytes)
	if err != nil {
		return out, err
	}
	var sides [2]*side
	for i, address := range []string{r.ForkOf, r.Args[0]} {
		if sides[i], err = r.openSide(ctx, cfg, opener, address); err != nil {
			return out, err
		}
		defer sides[i].close()
	}
	if sides[0].database.Same(sides[1].database) {
		return out, usage.Errorf("after a failover the old name may point at the new primary; give the old server's own address, before it is rewound, and fence it first",
			"%s and %s are the same database, or are both open in one epoch", sides[0].name, sides[1].name)
	}
	t := &tail{ctx: ctx, old: sides[0], new: sides[1], reached: map[int]int{}}
	return t.compare(cfg, envelope.NewChecker(source, envelopeOptions(cfg, store.Local)), r.Options.Progress)
}

func (t *tail) compare(cfg *config.Config, checker *envelope.Checker, progress func(Progress)) (report.Report, error) {
	var done Progress
	advance := func(bytes int) {
		if done.Events, done.Bytes = done.Events+1, done.Bytes+int64(bytes); progress != nil && done.Events%1024 == 0 {
			progress(done)
		}
	}
	oldTopics, newTopics := narrow(t.old, t.new)
	if from, to := t.old.database, t.new.database; to != nil && !to.KeepsRows && (to.Unrecorded || from != nil && from.Unrecorded) {
		t.new.since = never() // an event may have left neither its row nor its id
	}
	// A later clock on the old side would make pruned events look recent.
	first, stopFirst := t.old.stream(t.ctx, t.old.clock <= t.new.clock && t.old.clock != occurred, advance)
	defer stopFirst()
	second, stopSecond := t.new.stream(t.ctx, t.new.clock != occurred, advance)
	defer stopSecond()
	var all results
	sum, err := checker.Compare(t.ctx, first, second, all.found.add, t.visit)
	if err == nil {
		err = t.finish()
	}
	if err != nil {
		return report.Report{}, fmt.Errorf("compare %s with %s: %w", t.new.name, t.old.name, err)
	}
	add := func(findings ...evctl.Finding) { all.addUnder(cfg, findings...) }
	add(slices.Concat(t.old.findings, t.new.findings)...)
	// Two dumps may come in either order to find forks, and the later region's own events are not lost.
	swapped := t.old.dump && t.new.dump && t.ahead
	addLoss := func(f evctl.Finding) {
		if swapped {
			f.Severity = evctl.Warning
		}
		add(f)
	}
	for _, f := range t.undecided(sum) {
		addLoss(f)
	}
	for _, m := range t.lost.events {
		addLoss(t.lostEvent(m))
	}
	lost := &report.Lost{Events: t.lost.data(), Undecided: t.doubtful.data()}
	lost.Omitted = t.lost.count + t.doubtful.count - len(lost.Events) - len(lost.Undecided)
	keys, notes, err := t.compareKeys(lost, add)
	if err != nil {
		return report.Report{}, err
	}
	out := forkReport(cfg, sum, &all.found)
	counts := out.Families[0].Counts
	if out.Lost, counts["lost-events"] = lost, t.lost.count; lost.Keys != nil {
		counts["lost-keys"] = keys
	}
	if t.ahead {
		notes = append(notes, t.old.name+" has the later epoch; to list what a failover has lost, name the old side first")
	}
	if t.pruned > 0 {
		notes = append(notes, fmt.Sprintf("events taken as pruned on the new side, and not compared: %d; both sides have later ones", t.pruned))
	}
	if len(oldTopics) > 0 {
		notes = append(notes, "topics of the old side that were not compared: "+strings.Join(oldTopics, ", "))
	}
	if len(newTopics) > 0 {
		notes = append(notes, "topics of the new side that were not compared: "+strings.Join(newTopics, ", "))
	}
	if read := t.new.archivedTopics(); len(read) > max(len(t.old.topics), 1) {
		counts["merged-topics"] = len(read)
		notes = append(notes, "an event counts as arrived in any of these topics of the new side: "+strings.Join(read, ", ")+
			"; to compare with one topic, name its folder, or local files as a glob in quotes")
	}
	out.Notes = append(out.Notes, notes...)
	describeEnds(&out, t.old.readers) // what the new side lacks is reported as lost
	return out, nil
}
