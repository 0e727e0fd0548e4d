package publish

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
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
		if why := s.skips(p.cfg, p.local, v); why != "" {
			skipped[why]++
		} else {
			s.added, s.numbers[v.Version] = append(s.added, v), v.Version
		}
	}
	for _, why := range slices.Sorted(maps.Keys(skipped)) {
		p.notef("skipped %s of %s: %s", countVersions(skipped[why]), s.theirs, why)
	}
	return nil
}

// skips returns why a remote version that the repository lacks gets no file, or "".
func (s *pulled) skips(cfg *config.Config, local *dir.Registry, v *evctl.Schema) string {
	format := s.versions[len(s.versions)-1].Format
	if len(s.held) > 0 {
		format = s.held[len(s.held)-1].Format
	}
	switch {
	case !isEmbedded(cfg, s.name, s.held):
		return "the subject is excluded, or has another layout"
	case v.Format != format:
		return "in another format"
	case v.Version <= lastNumber(s.held):
		return "the repository has that number or a later one"
	case local.Settings(s.name).InGap(v.Version):
		return "listed under gaps in subject.yaml"
	}
	return ""
}

// pullSkips returns why a pull would not add the registry's latest version, or "".
func (p *Plan) pullSkips(s *subjectState) string {
	return (&pulled{name: s.name, versions: s.remote, held: s.local}).skips(p.cfg, p.local, s.remote[len(s.remote)-1])
}

// isEmbedded reports whether a subject with these local versions belongs in the embedded layout.
func isEmbedded(cfg *config.Config, name string, local []*evctl.Schema) bool {
	folder := path.Join(cfg.Registry.Dir, cfg.Registry.Name, name)
	if len(local) > 0 {
		return path.Dir(local[len(local)-1].File) == folder
	}
	return !sources.Layout(cfg).Excludes(folder)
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
