package glue

import (
	"context"

	"github.com/evctl/evctl"
)

// Numbering says how Glue has numbered the submissions to a subject. Every submission uses
// up a number, whatever Glue's verdict.
type Numbering struct {
	Next   int             // the number of the next new version
	Failed []*evctl.Schema // refused; Glue answers the same text with the same refusal
	Later  []*evctl.Schema // pending or available, above the number that the caller knows
}

// Numbering returns what [Registry.Versions] does not tell of a subject. known is the
// number of the latest version that the caller has read.
func (r *Registry) Numbering(ctx context.Context, subject string, known int) (Numbering, error) {
	s, err := r.summary(ctx, subject)
	if err != nil {
		return Numbering{}, err
	}
	n := Numbering{Next: max(s.NextSchemaVersion, s.LatestSchemaVersion+1)}
	numbers, err := r.listed(ctx, subject, n.Next-1, func(e entry) bool { return e.Status == failure || e.VersionNumber > known })
	if err != nil {
		return Numbering{}, err
	}
	for _, number := range numbers {
		v, status, err := r.anyVersion(ctx, r.byNumber(subject, number))
		switch {
		case err != nil:
			return Numbering{}, err
		case status == failure:
			n.Failed = append(n.Failed, v)
		case number > known && (status == pending || status == available):
			n.Later = append(n.Later, v)
		}
	}
	return n, nil
}
