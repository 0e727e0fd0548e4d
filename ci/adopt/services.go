package adopt

import (
	"context"
	"io/fs"
	"time"

	"github.com/evctl/evctl/ci/codeowners"
	"github.com/evctl/evctl/internal/app/propose"
	"github.com/evctl/evctl/internal/files/confined"
	"github.com/evctl/evctl/internal/text"
)

// findServices infers the contracts that the repository lacks.
func (s *Survey) findServices(ctx context.Context, files fs.FS) error {
	owners, ownersErr := codeowners.Load(confined.Dir(s.Root))
	found, err := propose.Contracts(ctx, s.Root, files, func(file string) string {
		if of := owners.Of(file); len(of) > 0 {
			return of[0]
		}
		return ""
	}, s.upstream...)
	if ownersErr != nil {
		found.Notes = append(found.Notes, propose.Note{Path: s.Codeowners, Why: "cannot be read: " + ownersErr.Error()})
	}
	s.services, s.Documents = &found, found.Documents
	return err
}

func (s *Survey) planContracts(p *Plan) {
	if s.services == nil {
		return
	}
	for _, c := range s.services.Contracts {
		if !exists(s.absolute(c.Path)) { // it may be ignored by git
			p.Files = append(p.Files, File{c.Path, c.Text, 0o644, c.Summary})
		}
	}
	if s.proposesContracts() && s.ConfigFile != "" && !s.hasStep(s.ConfigFile, uncommented+`\badopted:`) {
		rollout := "org: {adopted: " + s.Today.Format(time.DateOnly) + "}"
		p.Notes = append(p.Notes, Note{s.ConfigFile, rollout, "add a rollout period, or the existing failures of the services are errors in evctl check --all"})
	}
	for _, n := range s.services.Notes {
		p.Notes = append(p.Notes, Note{Path: n.Path, Why: n.Why})
	}
}

func (s *Survey) proposesContracts() bool { return s.services != nil && len(s.services.Contracts) > 0 }

// Enrollment says in a few lines what the proposed contracts will stop. It is empty if there are none.
func (s *Survey) Enrollment() []string {
	isDeclined := s.keepsChoices() && !s.options.Contracts
	if !s.proposesContracts() || isDeclined {
		return nil
	}
	return []string{
		text.Count(len(s.services.Contracts), "service", "services") + " to enroll in the idempotency and retry standard; --no-contracts declines",
		"enrolling stops each pull request with a new violation, such as a new POST without Idempotency-Key",
	}
}

// DeclineContracts leaves the services out of later plans.
func (s *Survey) DeclineContracts() { s.services = nil }
