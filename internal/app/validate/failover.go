package validate

import (
	"context"
	"errors"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/failover"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/app/usage"
)

// Two dump files may come in either order: if the first has the later epoch, only a fork is an
// error. Two addresses of one database are refused, and so is an old primary that was rewound to
// follow the new one. An outbox is read in one read-only transaction, with its dead letters, event
// ids and idempotency keys.
//
// Of an archive or an outbox with several topics, only the topics of the other side are compared.
// The new side may have a replicator's prefix, as in eu.orders. If the topics cannot be matched and
// the new side has more of them, an event may have arrived in the wrong topic, so the run counts
// merged-topics. Files of no known layout count as part of their side.
//
// A key that both databases have from different runs of its request has "repeated" in the JSON
// report. In the JSON report, the old event of a fork is among the lost events, with "replaced".
// Two resumed runs with the same outcome differ only in the end of their lease. evctl operations
// retry erases that time until the next attempt, so such a key is listed even if it was replicated.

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
		defer sides[i].Close()
	}
	var all results
	comparison := failover.Comparison{
		Old:      sides[0].Side,
		New:      sides[1].Side,
		Checker:  envelope.NewChecker(source, sources.EnvelopeOptions(cfg, store.Local)),
		Progress: countRecords(r.Options.Progress),
		Fork:     all.found.add,
		Report:   func(findings ...evctl.Finding) { all.addUnder(cfg, findings...) },
	}
	result, err := comparison.Run(ctx)
	if err != nil {
		return out, err
	}
	out = forkReport(cfg, result.Summary, &all.found)
	describeLoss(&out, result)
	describeMergedTopics(&out, sides[0], sides[1])
	describeEnds(&out, sides[0].readers) // what the new side lacks is reported as lost
	return out, nil
}

// countRecords returns a function that counts a record, and calls progress now and then.
func countRecords(progress func(Progress)) func(bytes int) {
	var done Progress
	return func(bytes int) {
		done.Events++
		done.Bytes += int64(bytes)
		if progress != nil && done.Events%1024 == 0 {
			progress(done)
		}
	}
}

func describeLoss(out *report.Report, result failover.Result) {
	out.Lost = result.Lost
	out.Notes = append(out.Notes, result.Notes...)
	counts := out.Families[0].Counts
	counts["lost-events"] = result.LostEvents
	if result.Lost.Keys != nil {
		counts["lost-keys"] = result.LostKeys
	}
}

func describeMergedTopics(out *report.Report, old, new *side) {
	if read := new.archivedTopics(); len(read) > max(len(old.Topics), 1) {
		out.Families[0].Counts["merged-topics"] = len(read)
		out.Notes = append(out.Notes, "an event counts as arrived in any of these topics of the new side: "+strings.Join(read, ", ")+
			"; to compare with one topic, name its folder, or local files as a glob in quotes")
	}
}
