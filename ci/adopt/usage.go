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

// areOneType reports whether schemas can be the versions of one type. Protobuf files are
// different types, and so are Avro types unless most of them have one full name.
func areOneType(versions []*evctl.Schema) bool {
	counts, most := map[string]int{}, 0
	for _, v := range versions {
		name := ""
		switch v.Format {
		case evctl.Protobuf:
			return false
		case evctl.Avro:
			name = avroName(v)
		}
		counts[name]++
		most = max(most, counts[name])
	}
	return 2*most > len(versions)
}

// areCompatible reports whether schemas would pass as the versions of one subject.
func areCompatible(ctx context.Context, versions []*evctl.Schema) bool {
	q := decide.NewQuestion(config.Default(), versions[0].Subject, dir.Settings{})
	for i, v := range versions {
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
	published := p.published(ctx, layout)
	if published == nil {
		return false
	}
	for _, v := range versions {
		if hasEdits(ctx, published, v.Subject, v.Version) {
			return true
		}
	}
	return false
}

// published returns the committed schemas with their history, or nil.
func (p *schemaPlan) published(ctx context.Context, layout dir.Layout) *dir.Registry {
	head, err := p.repo.Head(ctx)
	if err != nil {
		return nil
	}
	published, err := dir.Published(ctx, p.repo, head, layout)
	if err != nil {
		return nil
	}
	return published
}
