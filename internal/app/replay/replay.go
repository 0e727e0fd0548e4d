// Package replay copies a time range of a topic, from its archive and then from the brokers,
// into a replay topic. The target is the only state: it says where a run resumes.
//
// [Cluster.Plan] checks a request without a write, and [Job.Run] runs it.
//
// A run writes each partition in transactions under its own transactional id, which fences an
// earlier run. The last record of a transaction carries the checkpoint.
//
// A record gets the present time in the target, because retention would delete an old record at once. A
// consumer that reads uncommitted records also gets those of aborted transactions, as redeliveries.
//
// A partition of the target is refused if its last record is not a replay's, if it has another topic or
// time range, or if retention has deleted all its records. If another producer writes to a partition
// during a run, the run commits nothing behind that record.
package replay

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/app/partitions"
	"github.com/evctl/evctl/internal/app/topics"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/rfc/quarantine"
)

// A Cluster is where replays read and write.
type Cluster struct {
	Brokers     []string
	Region      string // of the brokers; may be empty
	Archive     string // a folder or s3://…; may be empty
	ArchiveOnly bool   // the source topic is not read
	Config      *config.Config
	Environ     func(string) string

	// AssumeOrdered is the user's word that no file of a sink holds a late record.
	AssumeOrdered bool
	// AssumeComplete is the user's word that the archive lacks no file at its ends.
	AssumeComplete bool
	// Headers are the settings of the sink that has written the archive.
	Headers partitions.HeaderSettings
	// AcceptedHeaders names the headers whose archived values may differ from the topic's.
	AcceptedHeaders []string
}

// Options narrow or loosen one run.
type Options struct {
	Partitions string // such as 0-3,7; empty for all
	SkipHoles  bool
	// AssumeReconfigured is the user's word that the sink's header settings changed where the earlier runs ended.
	AssumeReconfigured bool
}

// A Refusal says why a replay must not start or go on.
type Refusal struct{ Message, Hint string }

func (r *Refusal) Error() string { return r.Message }

// Hints returns the way out.
func (r *Refusal) Hints() []string { return []string{r.Hint} }

func refuse(hint, format string, args ...any) error {
	return &Refusal{fmt.Sprintf(format, args...), hint}
}

// Plan judges a request, and finds what is left to copy. It writes nothing. Close the Job.
func (c Cluster) Plan(ctx context.Context, r Request, o Options) (_ *Job, err error) {
	if err := c.judge(ctx, r); err != nil {
		return nil, err
	}
	j, err := c.job(r.Source, r.Target)
	if err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			j.Close()
		}
	}()
	if c.Region == "" && r.Source.Region != "" {
		j.warn("source.region %s is not checked: pass --region with the region of the brokers", r.Source.Region)
	}
	if err := j.findSource(ctx, c); err != nil {
		return nil, err
	}
	saved, err := j.readTarget(ctx)
	if err != nil {
		return nil, err
	}
	j.resume(saved)
	if j.parts, err = choose(j.parts, o.Partitions); err != nil {
		return nil, err
	}
	if err := j.checkHeaderSettings(); err != nil && !o.AssumeReconfigured {
		return nil, err
	}
	j.rate = float64(r.clause.Rate.Value) * float64(len(j.parts)) / float64(j.width)
	j.skipHoles = o.SkipHoles
	j.replan = func(ctx context.Context, partitions string) (*Job, error) {
		o.Partitions = partitions
		return c.Plan(ctx, r, o)
	}
	return j, j.plan(ctx)
}

// judge applies RPL-001 with the contracts that the configuration leads to.
func (c Cluster) judge(ctx context.Context, r Request) error {
	live := false
	if c.Config != nil {
		declared, err := decide.WorkTreeConsumers(ctx, c.Config, false)
		if err != nil {
			return err
		}
		if notes := decide.UnreadContracts(declared); len(notes) > 0 {
			return fmt.Errorf("cannot tell whether %s is a live topic: %s", r.Target, notes[0])
		}
		live = slices.ContainsFunc(declared.Contracts, func(c *service.Contract) bool { return c.UsesLive(r.Target) })
	}
	if problem := cmp.Or(r.clause.Judge(live)); problem != "" {
		return refuse("evctl explain RPL-001", "%s: %s [rfc/rpl-001]", r.position("target_topic"), problem)
	}
	if c.Region != "" && r.Source.Region != "" && r.Source.Region != c.Region {
		return refuse("run the request in its region", "%s: source.region is %s, but the brokers are in %s", r.position("source.region"), r.Source.Region, c.Region)
	}
	return nil
}

func (c Cluster) job(source Source, target string) (*Job, error) {
	var list *quarantine.List
	var err error
	if c.Config != nil {
		if list, err = quarantine.Load(c.Config.Root, c.Config.Path(c.Config.Org.Quarantine), c.Config.Org.Quarantine); err != nil {
			return nil, usage.Wrap(err, "")
		}
	}
	j := &Job{source: source, target: target, quarantine: newScreen(list), homes: new(keySample)}
	if list == nil {
		j.warn("no event is quarantined: org.quarantine is not set in evctl.yaml")
	} else {
		j.quarantine.cloud = c.Config.Envelope.CloudEvents
	}
	j.client, err = topics.Topic{Brokers: c.Brokers, Environ: c.Environ}.Dial(c.Config)
	return j, err
}

// choose returns the partitions that a list such as 0-3,7 names.
func choose(all []*part, list string) ([]*part, error) {
	if list == "" {
		return all, nil
	}
	chosen := make([]*part, len(all))
	for item := range strings.SplitSeq(list, ",") {
		var first, last int
		n, _ := fmt.Sscanf(item, "%d-%d", &first, &last)
		if n == 1 {
			last = first
		}
		if item != fmt.Sprint(first) && item != fmt.Sprintf("%d-%d", first, last) || first < 0 || last < first || last >= len(all) {
			return nil, usage.Errorf("write numbers and ranges, such as 0-3,7", "--partitions has %q, but the source has partitions 0 to %d", item, len(all)-1)
		}
		copy(chosen[first:], all[first:last+1])
	}
	return slices.DeleteFunc(chosen, func(p *part) bool { return p == nil }), nil
}
