package publish

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/registry/dir"
)

const renumber = "Events name a version by its number. To take the registry's numbers, delete the version files of these subjects and of " +
	"those that refer to them, and references, retired and gaps in their subject.yaml; then run evctl registry pull and evctl accept."

// number finds the remote versions in the repository, and chooses those to add. A version is
// added under the registry's number, and only if it can come last and has the subject's format.
func (p *puller) number(ctx context.Context, s *pulled) (err error) {
	if s.held, err = p.local.Versions(ctx, s.name); err != nil {
		return err
	}
	format, settings := s.versions[len(s.versions)-1].Format, p.local.Settings(s.name)
	if len(s.held) > 0 {
		format = s.held[len(s.held)-1].Format
	}
	var copies []*evctl.Schema // local versions that no remote version has claimed by number
	for _, v := range s.held {
		if !p.hasSame(ctx, s.versions, v) {
			copies = append(copies, v)
		}
	}
	skipped := map[string]int{}
	for _, v := range s.versions {
		if p.hasSame(ctx, s.held, v) {
			s.numbers[v.Version] = v.Version
			continue
		}
		if have := p.find(ctx, copies, v); have != nil {
			s.numbers[v.Version] = have.Version
			for _, older := range s.added {
				delete(s.numbers, older.Version)
				skipped["older than a local version"]++
			}
			s.added = nil
			continue
		}
		switch {
		case !p.isEmbedded(s):
			skipped["the subject is excluded, or has another layout"]++
		case v.Format != format:
			skipped["in another format"]++
		case v.Version <= lastNumber(s.held):
			skipped["the repository has that number or a later one"]++
		case settings.InGap(v.Version):
			skipped["listed under gaps in subject.yaml"]++
		default:
			s.added, s.numbers[v.Version] = append(s.added, v), v.Version
		}
	}
	for _, why := range slices.Sorted(maps.Keys(skipped)) {
		p.notef("skipped %s of %s: %s", countVersions(skipped[why]), s.theirs, why)
	}
	return nil
}

// isEmbedded reports whether a subject belongs in the embedded layout.
func (p *puller) isEmbedded(s *pulled) bool {
	folder := path.Join(p.root(), s.name)
	if len(s.held) > 0 {
		return path.Dir(s.held[len(s.held)-1].File) == folder
	}
	return !sources.Layout(p.cfg).Excludes(folder)
}

// skipUnpinned leaves out the versions that refer to one that the repository will not have.
func (p *puller) skipUnpinned(subjects []*pulled) {
	for again := true; again; {
		again = false
		for _, s := range subjects {
			s.added = slices.DeleteFunc(slices.Clone(s.added), func(v *evctl.Schema) bool {
				_, missing := p.pins(v)
				if missing != nil {
					p.notef("skipped version %d of %s: it refers to version %d of %s, which is deleted or skipped", v.Version, s.theirs, missing.Version, missing.Subject)
					delete(s.numbers, v.Version)
					again = true
				}
				return missing != nil
			})
		}
	}
}

// gaps returns the numbers to add to those in the settings: the ones that the added versions
// pass over, and the deleted ones at the end, which the registry will not give again.
func (s *pulled) gaps(settings dir.Settings) (gaps []dir.Gap) {
	last := lastNumber(s.held)
	skipTo := func(next int) {
		if first := settings.Next(last); first < next {
			gaps = append(gaps, dir.Gap{First: first, Last: next - 1})
		}
		last = next
	}
	for _, v := range s.added {
		skipTo(v.Version)
	}
	if last >= lastNumber(s.versions) {
		skipTo(lastNumber(s.deleted) + 1)
	}
	return gaps
}

// otherNumbers says which version files of a subject the registry numbers differently, or is empty.
func (m *matcher) otherNumbers(ctx context.Context, local, remote []*evctl.Schema) string {
	const maxListed = 3
	var differences []string
	for _, v := range local {
		same, number := m.find(ctx, remote, v), slices.IndexFunc(remote, func(r *evctl.Schema) bool { return r.Version == v.Version })
		switch {
		case m.hasSame(ctx, remote, v):
		case same != nil && !m.hasSame(ctx, local, same):
			differences = append(differences, fmt.Sprintf("%s is version %d in the registry", v.File, same.Version))
		case number >= 0:
			differences = append(differences, fmt.Sprintf("%s is not the registry's version %d", v.File, v.Version))
		}
	}
	if more := len(differences) - maxListed; more > 0 {
		differences = append(differences[:maxListed], fmt.Sprintf("and %d more", more))
	}
	if len(differences) == 0 {
		return ""
	}
	return fmt.Sprintf("the version numbers of %s differ from the registry's: %s", local[0].Subject, strings.Join(differences, ", "))
}

// hasSame reports whether versions has the content of v under its number.
func (m *matcher) hasSame(ctx context.Context, versions []*evctl.Schema, v *evctl.Schema) bool {
	return slices.ContainsFunc(versions, func(other *evctl.Schema) bool {
		return other.Version == v.Version && m.key(ctx, other) == m.key(ctx, v)
	})
}
