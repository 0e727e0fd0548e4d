package ci

import (
	"context"
	"fmt"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/compat/rules/parse"
	contractrules "github.com/evctl/evctl/contracts/rules/contract"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/discover"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// collect asks every family that is wanted, on two sides.
func (r *run) collect(ctx context.Context, s *sides) ([]evctl.Finding, error) {
	var found []evctl.Finding
	if len(s.looksAt()) == 0 && (!s.all || s.old) {
		for _, name := range []string{"parse", "schema", "compat", "registry"} {
			r.ledger.skipped(name, report.NotLookedAt, "no schema changed")
		}
	} else {
		verdicts, err := r.verdicts(ctx, s)
		if err != nil {
			return nil, err
		}
		s.nameSubjects(verdicts)
		found = append(found, r.tally(verdicts)...)
		about, err := r.registry(ctx, s, verdicts)
		if err != nil {
			return nil, err
		}
		found = append(found, about...)
		//lint:ignore SA1019 deprecated for users of the library, and kept for the gate
		s.current.AddFormerIDs(found)
	}
	r.coverMessages(s)
	if r.selected.family("registry") && (len(s.looksAt()) > 0 || r.scope.touches(discover.IsBuf)) {
		found = append(found, s.current.BufFindings()...)
	}
	if r.selected.family("envelope") {
		events, err := r.events(ctx, s, len(s.subjects) > 0)
		if err != nil {
			return nil, err
		}
		found = append(found, events...)
	}
	code, err := r.lintCode(ctx, s)
	if err != nil {
		return nil, err
	}
	found = slices.Concat(found, code, r.otherLanguages(s))
	services, err := r.services(ctx, s)
	return withoutRepeats(append(found, services...)), err
}

// withoutRepeats drops the findings that another rule reports as well: what a contract
// says of a retired version, and what an engine says of a reference that the
// registry did not resolve.
func withoutRepeats(found []evctl.Finding) []evctl.Finding {
	unresolved := map[string]bool{}
	at := func(f evctl.Finding) string { return fmt.Sprint(f.Subject, " ", f.Position.File, " ", f.Position.Line) }
	told := map[string]bool{}
	for _, f := range found {
		if f.Rule == registryrules.RefUnresolved.ID || f.Rule == registryrules.RefOutsideRoot.ID {
			unresolved[at(f)] = true
		}
		if f.Rule == registryrules.RetiredVersionRead.ID {
			for _, name := range f.Consumers {
				told[name+" "+f.Subject+"@"+f.Key] = true
			}
		}
	}
	return slices.DeleteFunc(found, func(f evctl.Finding) bool {
		return f.Rule == contractrules.VersionRetired.ID && told[f.Subject+" "+f.Key] || f.Rule == parse.UnresolvedRef.ID && unresolved[at(f)]
	})
}

// verdicts judges the schemas, unless nobody asks for it.
func (r *run) verdicts(ctx context.Context, s *sides) ([]judged, error) {
	if s.remote == nil && !slices.ContainsFunc([]string{"parse", "schema", "compat"}, r.selected.family) {
		return nil, nil
	}
	return r.judge(ctx, s)
}

// nameSubjects puts the subject before the message of findings in files that
// are not its own: what a shared file breaks looks the same for all who refer
// to it.
func (s *sides) nameSubjects(verdicts []judged) {
	for _, v := range verdicts {
		for i, f := range v.findings {
			if owner, _ := s.current.SubjectOf(f.Position.File); f.Position.File != "" && owner != f.Subject {
				v.findings[i].Message = f.Subject + ": " + f.Message
				v.findings[i].Imported = true
			}
		}
	}
}

// tally joins the verdicts and notes what was looked at.
func (r *run) tally(verdicts []judged) []evctl.Finding {
	var found []evctl.Finding
	for _, name := range []string{"parse", "schema", "compat"} {
		if !r.selected.family(name) {
			continue
		}
		r.ledger.saw(name, "schemas", 0)
		for _, v := range verdicts {
			r.ledger.saw(name, "schemas", v.schemas)
			if name == "compat" {
				r.ledger.saw(name, "versions", v.versions)
			}
		}
	}
	asked, recalled := 0, 0
	for _, v := range verdicts {
		asked, recalled = asked+v.schemas, recalled+v.cached
	}
	if asked > 0 && recalled == asked && r.selected.family("compat") {
		r.ledger["compat"].State = report.Cached
	}
	for _, v := range verdicts {
		found = append(found, v.findings...)
		if v.replaced != "" {
			r.notes = append(r.notes, "the version numbers of "+v.subject+" also count the deleted file "+v.replaced+
				", which earlier releases of evctl did not count: to keep their numbers, run evctl registry freeze with the earlier release and commit evctl.lock; "+
				"to take the new numbers, correct contracts and schema refs, and run it with this release")
		}
		r.coverage.gaps = append(r.coverage.gaps, v.gaps...)
		for _, id := range v.introduced {
			r.coverage.pinned[id] = true
		}
		if len(v.skipped) > 0 {
			r.notes = append(r.notes, decide.SkippedNote(v.subject, v.skipped))
		}
		for _, id := range v.rests {
			r.waivers.run.Used[id] = true
		}
		changes := map[string]bool{}
		for _, p := range v.passed {
			for _, f := range p.strict {
				if p.fresh {
					changes[f.ID()] = true
				}
			}
		}
		r.strict += len(changes)
	}
	return found
}
