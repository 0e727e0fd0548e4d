package publish

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/app/decide"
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
			if p.names.ByRecord() && p.pulledWithoutRemoteName(ctx, versions, plain.versions) {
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

// pulledWithoutRemoteName reports whether a subject was pulled without its remote name, as release 0.2
// did under {record}. plain are the versions of the remote subject that the folder is named after.
func (m *matcher) pulledWithoutRemoteName(ctx context.Context, local, plain []*evctl.Schema) bool {
	return slices.ContainsFunc(local, func(v *evctl.Schema) bool {
		return m.find(ctx, plain, v) != nil && sources.RecordName(ctx, v) == sources.RecordName(ctx, local[len(local)-1])
	})
}

// checkName returns why a subject cannot have its remote name, or nil. rival is a namesake
// with other versions, and unreadable the error of reading the subject under that name, if any.
func (p *Plan) checkName(s *subjectState, rival string, unreadable error) *flaw {
	const rename = "give the subject another remote-name in its subject.yaml"
	theirs := p.names.Theirs(s.name)
	switch {
	case unreadable != nil:
		return &flaw{reason: fmt.Sprintf("the registry's subject cannot be read: %v", unreadable), remedy: rename + ", or correct it in the registry"}
	case len(s.remote) == 0 && (strings.ContainsFunc(theirs, unicode.IsControl) || theirs == "__GLOBAL" || theirs == "__EMPTY"):
		return &flaw{reason: fmt.Sprintf("a registry takes no subject named %q", theirs), remedy: rename}
	case rival != "":
		return &flaw{reason: fmt.Sprintf("%s has the same name in the registry, %s, but other versions", rival, theirs),
			remedy: "give both the same versions, or one of the two another remote-name in its subject.yaml"}
	}
	return nil
}

// namesakes compares the subjects that share a subject's remote name. The versions of one may
// be a prefix of another's; rival is a subject that differs otherwise. Without a rival, owner is
// the subject that is registered for all: the first of those with the newest version in use.
func (p *Plan) namesakes(ctx context.Context, name string) (owner, rival string, _ error) {
	others := p.names.Namesakes(name)
	if len(others) == 0 {
		return name, "", nil
	}
	ours, err := p.registrable(ctx, name)
	if err != nil || len(ours) == 0 {
		return name, "", err
	}
	owner, most := name, lastInUse(ours)
	for _, other := range others {
		theirs, err := p.registrable(ctx, other)
		if err != nil {
			return "", "", err
		}
		numbered := !p.local.InPlace(name) && !p.local.InPlace(other)
		for i := range min(len(ours), len(theirs)) {
			if p.key(ctx, ours[i]) != p.key(ctx, theirs[i]) || numbered && ours[i].Version != theirs[i].Version {
				return name, other, nil
			}
		}
		if last := lastInUse(theirs); last > most || last == most && len(theirs) > 0 && other < owner {
			owner, most = other, last
		}
	}
	return owner, "", nil
}

// registrable returns a subject's versions; of a file edited in place, only the current content.
func (p *Plan) registrable(ctx context.Context, name string) ([]*evctl.Schema, error) {
	states, err := p.local.States(ctx, name)
	if p.local.InPlace(name) {
		states = states[max(len(states)-1, 0):]
	}
	return decide.Schemas(states), err
}

// lastInUse returns the index of the last version that is not retired, or -1.
func lastInUse(versions []*evctl.Schema) int {
	for i, v := range slices.Backward(versions) {
		if !v.Retired {
			return i
		}
	}
	return -1
}
