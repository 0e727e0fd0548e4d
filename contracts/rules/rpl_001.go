package rules

import (
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/input"
)

// rpl001 asks that a replay cannot disturb live consumers.
var rpl001 = evctl.Rule{
	ID:       "rfc/rpl-001",
	Severity: evctl.Error,
	Aliases:  []string{"RPL-001", "RPL-002", "RPL-003"},
	Doc: `A replay request targets a live topic, ignores the quarantine list or has no rate limit.

Replayed events are older than most deduplication windows, so live consumers apply them again. A quarantined event blocks
its consumers a second time, and an unlimited replay starves live traffic.

Set ` + "`target_topic`" + ` to a new topic whose name starts with ` + "`replay.`" + `, ` + "`honor_quarantine_list`" + ` to true, and
` + "`max_events_per_second`" + ` to a positive number. A consumer of that topic declares ` + "`replays: true`" + `. Any other target that no
contract names is inconclusive, because consumers in other repositories may read it.

List the requests in ` + "`org.replay-requests`" + `. A request is reported once: for the publisher of its source topic, else for a
consumer of that topic, else for the first service.

- Clause: RPL-001, DESIGN ([standard](https://github.com/evctl/evctl/blob/main/docs/standard.md#supporting-clauses))
- Inputs: replay requests, all contracts
- Confidence: exact for the files`,
}

func checkRpl001(s *target, v *verdict.Sheet) {
	judged := false
	for _, request := range s.run.Replays {
		if replayOwner(s.Service, request.Source) == s.Service {
			judged = true
			judgeReplay(s, v.On(request.Position.File, s.MoneyMoving()), request)
		}
	}
	if !judged {
		v.NotApplicable(s.Position("spec"), "org.replay-requests lists no request for the service's topics")
	}
}

func judgeReplay(s *target, v *verdict.Sheet, r input.ReplayRequest) {
	if r.Err != nil {
		v.Broken(r.Position, "%s cannot be read", r.Position.File)
		return
	}
	at := r.Position
	if r.Target.Set {
		at = r.Target.Position
	}
	switch unsafe, doubt := r.Judge(slices.ContainsFunc(s.Org.Fleet, func(other *service.Service) bool { return other.UsesLive(r.Target.Value) })); {
	case unsafe != "":
		v.Fail(at, "%s", unsafe)
	case doubt != "":
		v.Inconclusive(at, "%s", doubt)
	default:
		v.PassRead(at, "the replay goes to %s at %d events a second and honors the quarantine list", r.Target.Value, r.Rate.Value)
	}
}

func publishesTo(s *service.Service, topic string) bool {
	return slices.ContainsFunc(s.Spec.Publishes, func(p service.Publication) bool { return p.Topic == topic })
}

// replayOwner returns the service that a replay of a topic is reported for.
func replayOwner(s *service.Service, source string) *service.Service {
	for _, uses := range []func(*service.Service, string) bool{publishesTo, (*service.Service).UsesLive} {
		if i := slices.IndexFunc(s.Org.Fleet, func(other *service.Service) bool { return uses(other, source) }); i >= 0 {
			return s.Org.Fleet[i]
		}
	}
	if len(s.Org.Fleet) == 0 {
		return s
	}
	return s.Org.Fleet[0]
}
