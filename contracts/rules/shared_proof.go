package rules

import (
	"cmp"
	"fmt"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/contracts/verdict"
	"github.com/evctl/evctl/internal/rfc/evidence"
)

// A proof is a test of the running service, as a contract names it.
type proof struct {
	kind   evidence.Kind
	file   string // empty if the contract names none
	maxAge service.Duration
	at     evctl.Position // of the key that names the file
	key    string         // that key
	run    string         // what writes the file
}

// judge gives the verdict on a clause for the sheet's item. What the evidence does not
// settle is not proven, which is no finding.
// A failure stands until a pass replaces it.
func (p proof) judge(s *target, v *verdict.Sheet, clause string) {
	unproven := func(why string, args ...any) {
		v.NotProven(p.at, why+"; run %s", append(args, p.run)...).Awaits = string(p.kind)
	}
	read := s.read.Proofs[p.file]
	switch {
	case p.file == "":
		v.NotProven(p.at, "run %s, and name its file in %s", p.run, p.key).Awaits = string(p.kind)
		return
	case read.Broken:
		v.Broken(p.at, "%s cannot be read", p.file)
		return
	case read.File == nil:
		unproven("%s does not exist", p.file)
		return
	case read.File.Kind != p.kind:
		unproven("%s is evidence of the kind %s, want %s", p.file, read.File.Kind, p.kind)
		return
	}
	i, aged := read.File.Worst(clause, v.About), p.aged(s)
	var result evidence.Result
	if i >= 0 {
		result = read.File.Results[i]
	}
	switch {
	case result.Outcome == evidence.Fail:
		since := ""
		if read.Outdated != "" || result.Of != "" {
			since = fmt.Sprintf("; the failure of %s stands until a pass replaces it: run %s", cmp.Or(result.Time, read.File.Time).UTC().Format(time.DateOnly), p.run)
		}
		v.Fail(p.at, "the %s test of %s failed: %s%s", p.kind, v.About, result.Detail, since).Because(read.Results[i], "the result")
	case aged != "":
		unproven("%s", aged)
	case i < 0:
		unproven("%s has no result of %s for %s", p.file, clause, v.About)
	case result.Outcome != evidence.Pass && clause == "REC-005": // the same run would see the same transactions
		v.NotProven(p.at, "%s; change that before you run %s again, or "+sarifStep+clause, result.Detail, p.run)
	case result.Outcome != evidence.Pass:
		unproven("%s", result.Detail)
	default:
		v.Pass(p.at, "tested on %s: %s", read.File.Time.UTC().Format(time.DateOnly), result.Detail).
			Because(read.Results[i], "the result").RestsOn(verdict.Proven).Lasts(read.File.Time, p.limit().Duration)
	}
}

// aged says why a pass in the file, which must have been read, no longer counts, or returns "".
func (p proof) aged(s *target) string {
	read := s.read.Proofs[p.file]
	if why := cmp.Or(read.Outdated, evidence.Lapsed(read.File.Time, s.run.Now, p.limit().Duration, p.limit().String())); why != "" {
		return p.file + " " + why
	}
	return ""
}

func (p proof) limit() service.Duration {
	if !p.maxAge.Set {
		return service.Duration{Duration: evidence.DefaultAge}
	}
	return p.maxAge
}

// replayTests visits the consumers with side effects, the sheet being about each, with their
// full-replay tests.
func replayTests(s *target, v *verdict.Sheet, visit func(i int, test proof)) {
	if len(s.Spec.Consumes) == 0 {
		v.NotApplicable(s.Position("spec", "consumes"), "the service consumes no topics")
	}
	claimed := map[[2]string]bool{}
	for i, c := range s.Spec.Consumes {
		v.On(c.Topic, s.MoneyMoving())
		at, file := s.Position("spec", "consumes", i, "fullReplayTest", "evidence"), c.FullReplayTest.Evidence
		switch {
		case !consumerActs(s, i):
			v.NotApplicable(at, "the consumer has no side effects")
		case file != "" && claimed[[2]string{c.Topic, file}]:
			v.NotProven(at, "%s is the evidence of another consumer of %s; give each its own file", file, c.Topic)
		default:
			claimed[[2]string{c.Topic, file}] = true
			visit(i, replayOf(s, i))
		}
	}
}

func replayOf(s *target, consumer int) proof {
	named, run := s.Spec.Consumes[consumer].FullReplayTest, "evctl probe kafka://BROKER"
	if hasGoCode(s) {
		run = "the consumer's replay test (see evctl explain rfc/con-011)"
	}
	return proof{evidence.FullReplay, named.Evidence, named.MaxAge, s.Position("spec", "consumes", consumer, "fullReplayTest", "evidence"), "fullReplayTest.evidence", run}
}
