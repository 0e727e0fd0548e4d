package ci

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// digestBreaks gives each break the digest of the new content at its place.
func (r *run) digestBreaks(ctx context.Context, q decide.Question, found []evctl.Finding) {
	var content *contentdigest.Schema
	for i, f := range found {
		if familyOf(f) != "compat" || f.Severity <= evctl.Info {
			continue
		}
		if content == nil {
			content = contentdigest.Of(ctx, r.compiler, q.New)
		}
		found[i].Digest = content.At(placeOf(f))
	}
}

func placeOf(f evctl.Finding) contentdigest.Place {
	if f.Repeated {
		return contentdigest.Place{}
	}
	place := contentdigest.Place{File: f.Position.File, Path: f.Path}
	switch f.Rule {
	case compatrules.Undecided.ID, compatrules.MoreReasons.ID, compatrules.WriterEmpty.ID, compatrules.FormatChanged.ID:
		return contentdigest.Place{} // the cause may be anywhere
	case compatrules.RequiredFieldAdded.ID, compatrules.RequiredFieldRemoved.ID, compatrules.PropertyAdded.ID, compatrules.PropertyRemoved.ID,
		compatrules.FieldRemoved.ID, compatrules.ReadFieldRemoved.ID:
		place.Member = f.Key
	}
	return place
}

// digestEdits gives each removal and edit of what is published the digest of the content
// before and after it.
func (r *run) digestEdits(ctx context.Context, found []evctl.Finding, sides ...evctl.Source) error {
	for i, f := range found {
		if familyOf(f) != "registry" || !accepted.CanCover(f.Rule) {
			continue
		}
		parts := slices.Clone(f.Values)
		for _, side := range sides {
			if f.Rule == registryrules.VersionGap.ID {
				break
			}
			versions, err := side.Versions(ctx, f.Subject)
			if err != nil {
				return err
			}
			if f.Old != nil {
				versions = slices.DeleteFunc(slices.Clone(versions), func(v *evctl.Schema) bool { return v.Version != f.Old.Version })
			} else {
				for _, v := range versions {
					found[i].Breaks = append(found[i].Breaks, v.Version)
				}
			}
			if len(versions) > 0 {
				parts = append(parts, contentdigest.Of(ctx, r.compiler, versions[len(versions)-1]).At(contentdigest.Place{}))
			}
		}
		found[i].Digest, found[i].Breaks = contentdigest.Sum(parts...), slices.Compact(slices.Sorted(slices.Values(found[i].Breaks)))
	}
	return nil
}
