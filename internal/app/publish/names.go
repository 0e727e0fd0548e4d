package publish

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode"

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

// checkName returns why a subject cannot have its remote name, or nil. unreadable is the
// error of reading it under that name, if any.
func (p *Plan) checkName(s *subjectState, unreadable error) *flaw {
	const rename = "give the subject another remote-name in its subject.yaml"
	theirs := p.names.Theirs(s.name)
	switch others := p.names.Namesakes(s.name); {
	case unreadable != nil:
		return &flaw{reason: fmt.Sprintf("the registry's subject cannot be read: %v", unreadable), remedy: rename + ", or correct it in the registry"}
	case len(s.remote) == 0 && (strings.ContainsFunc(theirs, unicode.IsControl) || theirs == "__GLOBAL" || theirs == "__EMPTY"):
		return &flaw{reason: fmt.Sprintf("a registry takes no subject named %q", theirs), remedy: rename}
	case len(s.local) > 0 && len(others) > 0:
		return &flaw{reason: fmt.Sprintf("%s has the same name in the registry, %s", others[0], theirs), remedy: "give one of the two another remote-name in its subject.yaml"}
	}
	return nil
}
