package publish

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/schema/subjectname"
)

// name gives each subject of the remote registry a local name.
func (p *puller) name(ctx context.Context, subjects []*pulled) error {
	ours, taken := map[string]string{}, map[string]bool{}
	for _, name := range p.local.Subjects() {
		theirs := p.names.Theirs(name)
		if plain := p.subjects[p.names.Plain(name)]; plain != nil && plain.theirs != theirs && p.local.Settings(name).RemoteName == "" {
			versions, err := p.local.Versions(ctx, name)
			if err != nil {
				return err
			}
			if p.names.ByRecord() && p.lostName(ctx, versions, plain.versions) {
				p.notef("warning: %s was taken for %s in the registry, but is %s there", name, theirs, plain.theirs)
				theirs = plain.theirs
			}
		}
		ours[theirs], taken[strings.ToLower(name)] = name, true
	}
	for _, s := range slices.Backward(subjects) { // of names that differ in case, the lower-case one comes first
		if s.name = ours[s.theirs]; s.name == "" {
			s.name = p.folderName(s.theirs, taken)
			taken[strings.ToLower(s.name)] = true
		}
	}
	return nil
}

// folderName returns a name that is not taken, in any letter case. If the remote name
// cannot be spelled, its start and a digest stand for it.
func (p *puller) folderName(theirs string, taken map[string]bool) string {
	stem, fits := sources.NamesOf(p.cfg.Registry.SubjectName).Ours(theirs)
	suffix := ""
	if !fits {
		stem, suffix = theirs, subjectname.Exact
	}
	for _, upper := range []bool{false, true} {
		name := subjectname.Escape(stem, upper) + suffix
		if !taken[strings.ToLower(name)] && len(name) <= discover.MaxName && p.names.Plain(name) == theirs {
			return name
		}
	}
	sum := sha256.Sum256([]byte(theirs))
	return fmt.Sprintf("%.60s-%x", subjectname.Escape(stem, false), sum[:6])
}

// needsName reports whether subject.yaml must state the remote name, because the template
// does not lead to it, or because that depends on the content that is added.
func (p *puller) needsName(ctx context.Context, s *pulled) bool {
	switch {
	case p.names.Theirs(s.name) != s.theirs:
		return true
	case !p.names.ByRecord() || len(s.added) == 0 || p.local.Settings(s.name).RemoteName != "":
		return false
	}
	return len(s.held) == 0 || sources.RecordName(ctx, s.held[len(s.held)-1]) != sources.RecordName(ctx, s.added[len(s.added)-1])
}

// lostName reports whether a subject was pulled without its remote name, as release da1e29a
// did under {record}. plain are the versions of the remote subject that the folder is named after.
func (m *matcher) lostName(ctx context.Context, local, plain []*evctl.Schema) bool {
	return slices.ContainsFunc(local, func(v *evctl.Schema) bool {
		return m.find(ctx, plain, v) != nil && sources.RecordName(ctx, v) == sources.RecordName(ctx, local[len(local)-1])
	})
}
