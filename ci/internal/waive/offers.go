package waive

import (
	"context"
	"io/fs"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/report"
	"github.com/evctl/evctl/internal/app/accepted"
)

// Offers says, by fingerprint, how an open finding can pass if it is intended. A finding without an entry needs an exception.
func (w *Waiver) Offers(ctx context.Context) map[string]report.Offer {
	open := finding.Filter(w.out.Findings, func(f evctl.Finding) bool { return f.Digest != "" && !f.Waived() })
	refused := w.refusals(ctx, open)
	hasFolder := fs.ValidPath(accepted.Folder(w.Policy.Config))
	offers := map[string]report.Offer{}
	for _, f := range open {
		switch id := f.ID(); {
		case w.Accepted.Waiting[id] != nil:
			offers[id] = report.OfferNothing
		case refused[id] || !hasFolder:
			offers[id] = report.OfferException
		default:
			offers[id] = report.OfferAccept
		}
	}
	for _, f := range w.out.Findings {
		switch {
		case finding.Family(f) == "exception" && !finding.IsLoosening(f):
			offers[f.ID()] = report.OfferNothing
		case !f.Waived() && w.takesReason(ctx, f):
			offers[f.ID()] = report.OfferIgnore
		}
	}
	return offers
}

// refusals returns the fingerprints of the breaks in which a declared consumer has a say.
// An offer must not change the check's result, so errors are left to evctl accept.
func (w *Waiver) refusals(ctx context.Context, open []evctl.Finding) map[string]bool {
	if len(open) == 0 {
		return nil
	}
	declared, err := w.baseConsumers(ctx)
	if err != nil || len(declared.Consumers)+len(declared.Unread) == 0 {
		return nil
	}
	subjects, refused := map[string]bool{}, map[string]bool{}
	for _, f := range open {
		subjects[f.Subject] = true
	}
	breaks, _ := w.Breaks(ctx, open, subjects)
	for _, b := range breaks {
		refused[b.ID()] = refused[b.ID()] || b.Objection != ""
	}
	return refused
}

// ApprovalSteps says how a waiting entry takes effect.
func (w *Waiver) ApprovalSteps(e *accepted.Entry) string {
	if w.Policy.Approval.Exceptions.SameChange == "allow" {
		return e.DecideCommand() + "; commit the approved entry with the change"
	}
	return e.DecideCommand() + "; merge the approved entry first, in a pull request of its own"
}
