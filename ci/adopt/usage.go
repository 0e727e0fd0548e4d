package adopt

import (
	"context"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/avro"
	"github.com/evctl/evctl/registry/dir"
)

// areCompatible reports whether schemas would pass as the versions of one subject. Protobuf
// files and Avro types with different full names are different types.
func areCompatible(ctx context.Context, versions []*evctl.Schema) bool {
	q := decide.NewQuestion(config.Default(), versions[0].Subject, dir.Settings{})
	for i, v := range versions {
		if v.Format == evctl.Protobuf || v.Format == evctl.Avro && avroName(v) != avroName(versions[0]) {
			return false
		}
		if q.Old, q.New = versions[:i], v; i == 0 {
			continue
		}
		if answer, err := q.Ask(ctx, compat.New()); err != nil || answer.Verdict != evctl.Compatible {
			return false
		}
	}
	return true
}

func avroName(s *evctl.Schema) string {
	if names := avro.Declared(s); len(names) > 0 {
		return names[0]
	}
	return ""
}

// edited reports whether one of the versions changed after it was committed. Missing history shows no edit.
func (p *schemaPlan) edited(ctx context.Context, layout dir.Layout, versions []*evctl.Schema) bool {
	head, err := p.repo.Head(ctx)
	if err != nil {
		return false
	}
	published, err := dir.Published(ctx, p.repo, head, layout)
	if err != nil {
		return false
	}
	for _, v := range versions {
		if states, _ := published.Revisions(ctx, v.Subject, v.Version); len(states) > 1 {
			return true
		}
	}
	return false
}
