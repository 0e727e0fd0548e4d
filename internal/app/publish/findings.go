package publish

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/rules"
)

// Findings returns the versions that cannot be registered or would get another number, and the
// subjects whose latest version no push can make the registry's. The notes say where numbers differ.
func (p *Plan) Findings(ctx context.Context, breaks Breaks) (found []evctl.Finding, notes []string) {
	for _, s := range p.chosen {
		for _, step := range s.steps {
			if step.flaw != nil {
				found = append(found, step.finding())
			}
		}
		if s.misname != nil {
			if len(s.steps) == 0 {
				f := rules.WouldRefuse.At(p.local.SettingsPosition(s.name, "remote-name"), "no version of %s can be registered: %s", s.name, s.misname.reason)
				f.Subject, f.Key, f.Remedy = s.name, "remote-name", s.misname.remedy
				found = append(found, f)
			}
			continue
		}
		if f, refused := p.refusedBefore(ctx, s, breaks); refused {
			found = append(found, f)
			continue
		}
		if f, stuck := p.stuck(ctx, s); stuck {
			found = append(found, f)
		}
		if len(s.local) > 0 && isEmbedded(p.cfg, s.name, s.local) {
			found = append(found, p.shifted(ctx, s, breaks)...)
			if note := p.otherNumbers(ctx, s.local, s.remote); note != "" {
				notes = append(notes, note+"; evctl registry pull says how to take the registry's numbers")
			}
		}
	}
	return found, notes
}

// finding reports the step's flaw.
func (s *step) finding() evctl.Finding {
	at := evctl.Position{File: s.schema.File}
	f := rules.WouldRefuse.At(at, "this version of %s cannot be registered: %s", s.subject, s.flaw.reason)
	if s.flaw.file != at.File {
		f = rules.WouldRefuse.At(at, "this version of %s needs %s, which cannot be registered: %s", s.subject, s.flaw.file, s.flaw.reason)
	}
	f.Subject, f.Key, f.Remedy = s.subject, at.File, s.flaw.remedy
	return f
}

// Submission returns a version as the registry would get it, or nil if a push would not send
// it. A reference that the registry does not have yet has no subject.
func (p *Plan) Submission(subject string, v *evctl.Schema) *evctl.Schema {
	if state := p.subjects[subject]; state != nil {
		for _, s := range state.steps {
			if s.schema.File == v.File && s.flaw == nil {
				return s.submission()
			}
		}
	}
	return nil
}

// Pending returns how many versions a push would register.
func (p *Plan) Pending() int { return len(p.steps) }

// agrees reports whether the registry's latest version is the repository's, or a retired one after it.
func (p *Plan) agrees(ctx context.Context, s *subjectState) bool {
	return s.latest == nil || len(s.remote) > 0 && p.find(ctx, s.local[slices.Index(s.local, s.latest):], s.remote[len(s.remote)-1]) != nil
}

// makeItDiffer is the remedy for a version that repeats another. A further file would not do:
// it would get the repeating version's number.
const makeItDiffer = "a registry holds each content once: edit this file so that it differs, such as by a description or an option" + orAccept

// stuck returns a warning if a subject has nothing to register although the registry's latest
// version is an earlier one of the repository. A registry that is ahead is the gate's to report.
func (p *Plan) stuck(ctx context.Context, s *subjectState) (f evctl.Finding, stuck bool) {
	if len(s.steps) > 0 || p.agrees(ctx, s) {
		return f, false
	}
	latest, name := s.latest, p.names.Theirs(s.name)
	at := evctl.Position{File: latest.File}
	same, deleted := p.find(ctx, s.remote, latest), p.find(ctx, s.deleted, latest)
	hasLatest := len(s.remote) > 0 && p.find(ctx, s.local, s.remote[len(s.remote)-1]) != nil
	switch {
	case deleted != nil && (hasLatest || deleted.Version > lastNumber(s.remote)):
		f = rules.Drift.At(at, "the latest version of %s was deleted in the registry, where it was version %d of %s", s.name, deleted.Version, name)
		f.Remedy = "add a version with the content that producers should use; or have an administrator delete that version permanently, and the next push registers it again"
	case same != nil && hasLatest:
		f = rules.Drift.At(at, "the latest version of %s repeats version %d of %s, so the registry's latest remains version %d", s.name, same.Version, name, lastNumber(s.remote))
		f.Remedy = makeItDiffer
		if p.cfg.Registry.URL != "" { // in AWS Glue, the records of a deleted version can no longer be read
			f.Remedy += "; or have an administrator run this, and push again: " + sources.AdminOf(p.cfg.Registry, name).Delete(same.Version)
		}
	default:
		return f, false
	}
	f.Severity, f.Subject, f.Key = evctl.Warning, s.name, "latest"
	return f, true
}
