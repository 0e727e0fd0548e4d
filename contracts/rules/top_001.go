package rules

import (
	"fmt"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/input"
)

// top001 asks that a topic keeps every acknowledged event.
var top001 = evctl.Rule{
	ID:       "rfc/top-001",
	Severity: evctl.Error,
	Aliases:  []string{"TOP-001", "TOP-002"},
	Doc: `A topic that the service publishes to can lose acknowledged events.

With fewer than three replicas, or fewer than two in sync, one broker failure loses events or stops producers. An unclean
leader election discards events that the new leader lacks. Compaction keeps only the last event of each aggregate.

Set ` + "`replicas`" + ` to 3, ` + "`min.insync.replicas`" + ` to 2 and ` + "`cleanup.policy`" + ` to delete, and leave
` + "`unclean.leader.election.enable`" + ` off. A topic that leaves either count to the broker is inconclusive.

- Clause: TOP-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: contract, topics file or Strimzi KafkaTopic
- Confidence: exact for the files`,
}

func checkTop001(s *target, v *verdict.Sheet) {
	for i, p := range s.Spec.Publishes {
		v.On(p.Topic, s.MoneyMoving())
		at := s.Position("spec", "publishes", i, "topic")
		switch topic, ok := s.run.Topics[p.Topic]; {
		case s.Org.Topics.State == service.Broken:
			v.Broken(at, "%s", s.Org.Topics.Why)
		case s.Org.Topics.State != service.Present:
			v.NotConfigured(at, "%s", s.Org.Topics.Why)
		case !ok:
			v.Inconclusive(at, "the topics file has no topic %s; add it", p.Topic)
		default:
			judgeDurability(v, p.Topic, topic)
		}
	}
	if len(s.Spec.Publishes) == 0 {
		v.NotApplicable(s.Position("spec", "publishes"), "the service publishes no events")
	}
}

func judgeDurability(v *verdict.Sheet, name string, t input.Topic) {
	var problems []string
	at := t.Position
	check := func(wrong bool, position evctl.Position, format string, args ...any) {
		if !wrong {
			return
		}
		if problems = append(problems, fmt.Sprintf(format, args...)); len(problems) == 1 {
			at = position
		}
	}
	check(t.Replicas.Set && t.Replicas.Value < 3, t.Replicas.Position, "replicas is %d, want at least 3", t.Replicas.Value)
	check(t.MinInSync.Set && t.MinInSync.Value < 2, t.MinInSync.Position, "min.insync.replicas is %d, want at least 2", t.MinInSync.Value)
	check(t.Replicas.Value >= 3 && t.MinInSync.Value >= t.Replicas.Value, t.MinInSync.Position, "min.insync.replicas is %d, want fewer than the replicas", t.MinInSync.Value)
	check(t.UncleanElection.Value, t.UncleanElection.Position, "unclean.leader.election.enable is true, want false")
	check(t.Compacted.Value, t.Compacted.Position, "cleanup.policy has compact, want only delete")
	switch {
	case len(problems) > 0:
		v.Fail(at, "topic %s is not durable: %s", name, strings.Join(problems, "; "))
	case !t.Replicas.Set || !t.MinInSync.Set:
		v.Inconclusive(at, "topic %s leaves replicas or min.insync.replicas to the broker; set them to 3 and 2", name)
	default:
		v.Pass(at, "%d replicas, %d in sync, no unclean election and no compaction", t.Replicas.Value, t.MinInSync.Value).RestsOn(topicBasis(t))
	}
}

func topicBasis(t input.Topic) verdict.Basis {
	if t.Applied {
		return verdict.Read
	}
	return verdict.Declared
}
