package publish

import (
	"context"
	"fmt"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/jsonschema"
	"github.com/evctl/evctl/internal/syntax/jsondoc"
	"github.com/evctl/evctl/registry/rules"
)

// checkDraft fails a step whose JSON Schema declares a draft that AWS Glue lacks.
func (s *step) checkDraft() {
	if s.schema.Format != evctl.JSON {
		return
	}
	doc, err := jsondoc.Parse(s.schema.File, s.schema.Text)
	if err != nil {
		return
	}
	if draft, _ := jsonschema.Draft(doc, evctl.Semantics{Draft: "7"}); draft > jsonschema.Draft7 {
		s.fail(`set $schema to "http://json-schema.org/draft-07/schema#", and use only that draft's keywords`+orAccept,
			"it is written in draft %s of JSON Schema, and AWS Glue has only drafts 4, 6 and 7", draft)
	}
}

// refusedBefore reports the first pending version whose text the registry keeps as a failed version.
// Behind an accepted break that is a warning, since only an administrator can end it.
func (p *Plan) refusedBefore(ctx context.Context, s *subjectState, breaks Breaks) (f evctl.Finding, found bool) {
	for _, step := range s.steps {
		if step.failed == 0 {
			continue
		}
		f = rules.WouldRefuse.At(evctl.Position{File: step.schema.File}, "the registry has refused this version of %s: it keeps the text as version %d, with the status FAILURE", s.name, step.failed)
		f.Subject, f.Key, f.Remedy = s.name, "failed "+step.schema.File, p.afterFailure(ctx, step, s.numbering.Next)
		if id := p.pendingBreak(ctx, s, breaks); id != "" {
			f.Severity = evctl.Warning
			f.Remedy = id + " accepts the break; evctl registry push --dry-run shows how an administrator lets it in, beginning with: " + p.deletion(step)
		}
		return f, true
	}
	return f, false
}

// afterFailure says how the content of a failed version gets into the registry, under the number next.
func (p *Plan) afterFailure(ctx context.Context, step *step, next int) string {
	remedy := "edit the schema so that the registry's mode allows it"
	if rename := p.renaming(ctx, step, next); rename != "" {
		remedy += ", " + rename
	}
	return remedy + orAccept + ". To keep the text instead of editing it, have an administrator lower the subject's mode and run: " + p.deletion(step)
}

// renaming says how the file of a failed version gets the number next, or is empty if the file needs none.
func (p *Plan) renaming(ctx context.Context, step *step, next int) string {
	s := p.subjects[step.subject]
	if len(s.local) == 0 || !isEmbedded(p.cfg, s.name, s.local) || step.schema.Version >= next {
		return ""
	}
	rename := p.renumbering(ctx, s, step.schema, next)
	if step.schema.Version < lastNumber(s.local) {
		rename = fmt.Sprintf("add %d to the numbers of the later files, %s", next-step.schema.Version, rename)
	}
	return rename
}

func (p *Plan) deletion(step *step) string {
	return sources.AdminOf(p.cfg.Registry, p.names.Theirs(step.subject)).Delete(step.failed)
}

// pendingBreak returns the id of an entry that accepts a break with the newest shared version, or "".
func (p *Plan) pendingBreak(ctx context.Context, s *subjectState, breaks Breaks) string {
	if s.shared == nil {
		return ""
	}
	return breaks.Since(s.name, p.find(ctx, s.local, s.shared).Version)
}
