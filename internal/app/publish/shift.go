package publish

import (
	"context"
	"fmt"
	"path"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// shifted reports the first version file that a push would not register under the file's
// number. Events name a version by its number, so they would be checked against another one.
// That is an error if both sides numbered alike until then, unless the version follows an accepted edit,
// or is an accepted break whose refusal has used up the number.
func (p *Plan) shifted(ctx context.Context, s *subjectState, breaks Breaks) []evctl.Finding {
	free := max(lastNumber(s.remote), lastNumber(s.deleted)) + 1
	next := max(free, s.numbering.Next)
	var planned []*evctl.Schema
	for _, step := range s.steps {
		v := step.schema
		switch {
		case step.flaw != nil:
			return nil
		case p.find(ctx, planned, v) != nil:
			continue
		case v.Version == next, p.hasSame(ctx, s.numbering.Later, v): // another push may be under way
			planned, next = append(planned, v), max(next, v.Version+1)
			continue
		}
		f := rules.Drift.At(evctl.Position{File: v.File}, "version %d of %s would be version %d in the registry, so events would be checked against another version", v.Version, s.name, next)
		f.Subject, f.Key, f.Remedy = s.name, "number "+path.Base(v.File), p.renumbering(ctx, s, v, next)+orAccept
		wereAlike := s.shared != nil && p.hasSame(ctx, s.local, s.shared) && !p.followsRepeat(ctx, s, v)
		isRefusedBreak := s.numbering.Next > free && p.pendingBreak(ctx, s, breaks) != ""
		if !wereAlike || isRefusedBreak || breaks.Edit(s.name, v.Version) != "" {
			f.Severity = evctl.Warning
		}
		return []evctl.Finding{f}
	}
	return p.repeated(ctx, s, planned)
}

// followsRepeat reports whether the file before v repeats its own predecessor, so that the numbers differ already.
func (p *Plan) followsRepeat(ctx context.Context, s *subjectState, v *evctl.Schema) bool {
	at := slices.IndexFunc(s.local, func(other *evctl.Schema) bool { return other.File == v.File })
	return at >= 2 && p.key(ctx, s.local[at-1]) == p.key(ctx, s.local[at-2])
}

// renumbering says how a version file gets the number that the registry will give it.
func (p *Plan) renumbering(ctx context.Context, s *subjectState, v *evctl.Schema, number int) string {
	name := fmt.Sprint(number, path.Ext(v.File))
	switch {
	case number < v.Version && p.local.Settings(s.name).InGap(number):
		return fmt.Sprintf("rename the file to %s, and take %s off gaps in subject.yaml", name, dir.Gap{First: number, Last: v.Version - 1})
	case number < v.Version && p.local.Settings(s.name).IsRetired(number):
		return fmt.Sprintf("rename the file to %s, in place of the retired version, and take %d off retired in subject.yaml", name, number)
	case number < v.Version:
		return fmt.Sprintf("rename the file to %s, in place of the version that the registry does not get", name)
	}
	remedy := fmt.Sprintf("rename the file to %s, and list %s under gaps in subject.yaml", name, dir.Gap{First: v.Version, Last: number - 1})
	if lastNumber(s.remote) >= v.Version && p.find(ctx, s.local, s.remote[len(s.remote)-1]) == nil {
		remedy += "; or, to keep the registry's versions, take the file out, run evctl registry pull, and add it as " + name
	}
	return remedy
}

// repeated warns if the latest version file gets no number, since the registry takes it for
// the version before. The next file would be shifted. For a rollback, see stuck.
func (p *Plan) repeated(ctx context.Context, s *subjectState, planned []*evctl.Schema) []evctl.Finding {
	if len(planned) == 0 {
		planned = s.remote[max(len(s.remote)-1, 0):]
	}
	if s.latest == nil {
		return nil
	}
	same := p.find(ctx, planned, s.latest)
	if same == nil || same.Version >= s.latest.Version || !p.hasSame(ctx, s.local, same) {
		return nil
	}
	f := rules.Drift.At(evctl.Position{File: s.latest.File}, "version %d of %s gets no number in the registry, which takes it for version %d", s.latest.Version, s.name, same.Version)
	f.Severity, f.Subject, f.Key, f.Remedy = evctl.Warning, s.name, "repeat "+path.Base(s.latest.File), makeItDiffer
	return []evctl.Finding{f}
}
