package schemas

import (
	"context"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/finding"
	"github.com/evctl/evctl/ci/internal/identity"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/internal/schema/protobuf"
)

// Compare answers a question, and gives each break its digest.
func Compare(ctx context.Context, tools check.Tools, q decide.Question) (decide.Answer, error) {
	answer, err := q.Ask(ctx, tools.Decider)
	if err != nil {
		return answer, err
	}
	complete(ctx, tools, q, answer.Findings)
	return answer, nil
}

// complete adds the digests, and puts the witnesses into envelopes if the report shows whole events.
func complete(ctx context.Context, tools check.Tools, q decide.Question, found []evctl.Finding) {
	digestBreaks(ctx, tools.Compiler, q, found)
	if tools.WholeEvents {
		q.Enclose(found)
	}
}

// digestBreaks gives each break the digest of the new content at its place.
func digestBreaks(ctx context.Context, compiler *protobuf.Compiler, q decide.Question, found []evctl.Finding) {
	var content *contentdigest.Schema
	for i, f := range found {
		if finding.Family(f) != "compat" || f.Severity <= evctl.Info {
			continue
		}
		if content == nil {
			content = contentdigest.Of(ctx, compiler, q.New)
		}
		found[i].Digest = content.At(PlaceOf(f))
		if f.Former != nil {
			found[i].FormerDigests = []string{content.At(PlaceOf(*f.Former))}
		}
	}
}

// PlaceOf returns the part of a schema that the digest of a break covers.
func PlaceOf(f evctl.Finding) contentdigest.Place {
	if f.Repeated || identity.IsAboutWholeSchema(f) {
		return contentdigest.Place{}
	}
	place := contentdigest.Place{File: f.Position.File, Path: f.Path}
	switch f.Rule {
	case compatrules.RequiredFieldAdded.ID, compatrules.RequiredFieldRemoved.ID, compatrules.PropertyAdded.ID, compatrules.PropertyRemoved.ID,
		compatrules.FieldRemoved.ID, compatrules.ReadFieldRemoved.ID:
		place.Member = f.Key
	}
	return place
}

// Retire marks the versions that are left out of comparisons, and no others.
func Retire(versions []*evctl.Schema, isRetired func(version int) bool) []*evctl.Schema {
	out := slices.Clone(versions)
	for i, v := range out {
		if retired := isRetired(v.Version); retired != v.Retired {
			marked := *v
			marked.Retired = retired
			out[i] = &marked
		}
	}
	return out
}
