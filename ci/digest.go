package ci

import (
	"bytes"
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/evctl/evctl"
	compatrules "github.com/evctl/evctl/compat/rules"
	"github.com/evctl/evctl/internal/app/accepted"
	"github.com/evctl/evctl/internal/app/decide"
	"github.com/evctl/evctl/internal/schema/contentdigest"
	"github.com/evctl/evctl/registry"
	registryrules "github.com/evctl/evctl/registry/rules"
)

// digestBreaks gives each break the digest of the new content at its place.
func (r *run) digestBreaks(ctx context.Context, q decide.Question, found []evctl.Finding) {
	var content *contentdigest.Schema
	returns := ""
	for i, f := range found {
		if familyOf(f) != "compat" || f.Severity <= evctl.Info {
			continue
		}
		if content == nil {
			content, returns = contentdigest.Of(ctx, r.compiler, q.New), strconv.Itoa(countReturns(q.Old, q.New))
		}
		found[i].Digest = contentdigest.Sum(content.At(placeOf(f)), returns)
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

// countReturns counts the returns to an earlier state. A return takes that state's number, so
// the versions alone do not tell a break that is made again after a revert from the first one.
func countReturns(history []*evctl.Schema, next *evctl.Schema) (n int) {
	earlier, sameState := map[int][]*evctl.Schema{}, forms{}.sameState
	for i, s := range history {
		isNext := i == len(history)-1 && sameState(s, next) // a tag on the change has published it
		if !isNext && slices.ContainsFunc(earlier[s.Version], func(was *evctl.Schema) bool { return sameState(was, s) }) {
			n++
		}
		earlier[s.Version] = append(earlier[s.Version], s)
	}
	return n
}

// forms holds canonical texts by the first byte of their source, which states share.
type forms map[*byte]string

func (f forms) of(s *evctl.Schema) string {
	if len(s.Text) == 0 {
		return ""
	}
	if _, known := f[&s.Text[0]]; !known {
		f[&s.Text[0]] = string(registry.Canonical(s.Format, s.Text))
	}
	return f[&s.Text[0]]
}

func (f forms) sameState(a, b *evctl.Schema) bool {
	same := func(a, b *evctl.Schema) bool {
		return bytes.Equal(a.Text, b.Text) || a.Format == b.Format && f.of(a) == f.of(b)
	}
	return same(a, b) && maps.EqualFunc(a.Refs, b.Refs, same)
}

// digestEdits gives each removal and edit of what is published the digest of the content
// before and after it.
func (r *run) digestEdits(ctx context.Context, found []evctl.Finding, sides ...evctl.Source) error {
	for i, f := range found {
		if familyOf(f) != "registry" || !accepted.CanCover(f.Rule) {
			continue
		}
		var parts []string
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
