package rules

import (
	"errors"
	"io/fs"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
)

// rly006 asks that the mapping of aggregates to partitions and buckets stays.
var rly006 = evctl.Rule{
	ID:       "rfc/rly-006",
	Severity: evctl.Error,
	Aliases:  []string{"RLY-006"},
	Doc: `The number of partitions of a topic, or of buckets of an outbox, differs from the base branch.

An aggregate's partition and bucket are its hash modulo that number. After a change, new events of an aggregate can
overtake its older ones.

Restore the number. To change it, stop the relays, let the outbox and the consumers drain, and file an exception for this
rule that names the plan. Without a base branch the rule does not apply.

- Clause: RLY-006, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#publishing-events))
- Inputs: contract and topics file, on both branches
- Confidence: exact for the files`,
}

func checkRly006(s *target, v *verdict.Sheet) {
	run, at := s.run, s.Position("spec", "publishes")
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(at, "the service publishes no events")
		return
	}
	if run.Base == nil {
		v.NotApplicable(at, "there is no base branch to compare with")
		return
	}
	const remedy = "events of one aggregate can be reordered; restore the number, or drain first and file an exception"
	buckets, err := baseBuckets(run.Base, s.File)
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		at := s.Position("spec", "publishes", i)
		before, now := run.BaseTopics[p.Topic].Partitions, run.Topics[p.Topic].Partitions
		switch was := buckets[p.Topic]; {
		case before.Set && now.Set && before.Value != now.Value:
			v.Fail(now.Position, "partitions of %s change from %d to %d: %s", p.Topic, before.Value, now.Value, remedy)
		case was > 0 && p.Buckets > 0 && was != p.Buckets:
			v.Fail(s.Position("spec", "publishes", i, "buckets"), "buckets of %s change from %d to %d: %s", p.Topic, was, p.Buckets, remedy)
		case s.Org.Topics.State == service.Broken:
			v.Broken(at, "%s", s.Org.Topics.Why)
		case now.Set && run.BaseTopicsErr != nil || p.Buckets > 0 && err != nil:
			v.Inconclusive(at, "the base branch's contract or topics file cannot be read; compare the partitions and buckets of %s by hand", p.Topic)
		case before.Set && !now.Set || was > 0 && p.Buckets == 0:
			v.Inconclusive(at, "the number of partitions or buckets of %s is no longer stated; restore it", p.Topic)
		case before.Set:
			v.Pass(at, "%d partitions, as on the base branch", now.Value).RestsOn(topicBasis(run.Topics[p.Topic]))
		case was > 0:
			v.Pass(at, "%d buckets, as on the base branch", was)
		default:
			v.NotApplicable(at, "the base branch states no partitions or buckets for %s", p.Topic)
		}
	}
}

// baseBuckets returns the buckets by topic in the base branch's version of a contract.
func baseBuckets(base fs.FS, file string) (map[string]int, error) {
	text, err := fs.ReadFile(base, file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	contract, err := service.Parse(file, text)
	if err != nil {
		return nil, err
	}
	buckets := map[string]int{}
	for _, p := range contract.Spec.Publishes {
		buckets[p.Topic] = p.Buckets
	}
	return buckets, nil
}
