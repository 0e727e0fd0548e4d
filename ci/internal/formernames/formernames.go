// Package formernames finds the names under which stored records may know the breaks of a subject.
// A record may be older than a rename, or than the present entries of evctl.yaml.
package formernames

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/internal/check"
	"github.com/evctl/evctl/ci/internal/identity"
	"github.com/evctl/evctl/internal/git"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/registry/dir"
	"github.com/evctl/evctl/registry/rules"
)

// A Finder answers for the subjects of one check.
type Finder struct {
	*check.Input
	Tracer *identity.Tracer

	subjects []string                // all, sorted; nil until findNames needs them
	names    map[string]subjectNames // by subject
}

// subjectNames are the names under which records may know the breaks of a subject.
type subjectNames struct {
	own       []string       // its name, and former ones that no other subject has
	isShared  bool           // a former path of its file gives another subject's name
	revisions []git.Revision // of its file, oldest first
}

// Of returns the name of a break's subject, and those that the subject may have had.
// Another subject's name is among them only if the break was published under that name.
func (n *Finder) Of(ctx context.Context, f evctl.Finding) []string {
	names, known := n.names[f.Subject]
	if !known {
		names = n.findNames(ctx, f.Subject)
		n.names[f.Subject] = names
	}
	if names.isShared {
		if name := n.publishedAs(ctx, f, names.revisions); name != "" && !slices.Contains(names.own, name) {
			return append(slices.Clip(names.own), name)
		}
	}
	return names.own
}

// findNames returns a subject's names under the former paths of its file, and under a layout
// that takes more or less of the path.
func (n *Finder) findNames(ctx context.Context, subject string) subjectNames {
	head := n.Registries.Head
	if n.names == nil {
		n.subjects, n.names = head.Subjects(), map[string]subjectNames{}
	}
	isOthers := func(name string) bool {
		_, isTaken := slices.BinarySearch(n.subjects, name)
		return isTaken && name != subject
	}
	files, revisions := n.filesOf(ctx, subject)
	names := subjectNames{own: []string{subject}, revisions: revisions}
	for _, file := range files {
		claimed, _ := head.SubjectOf(file)
		names.isShared = names.isShared || isOthers(claimed)
		for _, name := range append(namesInPath(file, subject), claimed) {
			if name != "" && !isOthers(name) && !slices.Contains(names.own, name) {
				names.own = append(names.own, name)
			}
		}
	}
	return names
}

// publishedAs returns the name that a break's subject had in the commit that brought the break.
// It is empty if the break is not merged, or the clone lacks that commit.
func (n *Finder) publishedAs(ctx context.Context, f evctl.Finding, revisions []git.Revision) string {
	origin := n.Tracer.Origin(ctx, f)
	if origin == nil {
		return ""
	}
	states, _ := n.Registries.Published.States(ctx, f.Subject) // the comparison has reported the error
	at := slices.IndexFunc(states, func(state dir.State) bool { return state.Same(origin) })
	if at < 0 || states[at].Commit == "" {
		return ""
	}
	commit := states[at].Commit
	then, err := dir.Published(ctx, n.Change.Repo, commit, n.Policy.PublishedLayout())
	if err != nil {
		return ""
	}
	for _, revision := range slices.Backward(revisions) {
		if revision.Commit == commit || git.Precedes(ctx, n.Change.Repo, revision.Commit, commit) {
			name, _ := then.SubjectOf(revision.Path)
			return name
		}
	}
	return ""
}

// filesOf returns the paths that a subject's file has had; of version files, those of the newest.
// It also returns the file's revisions, if a move can have changed the subject's name.
func (n *Finder) filesOf(ctx context.Context, subject string) (files []string, revisions []git.Revision) {
	for _, registry := range []*dir.Registry{n.Registries.Head, n.Registries.Published} {
		states, _ := registry.States(ctx, subject) // the comparison has reported the error
		if len(states) > 0 && states[len(states)-1].Extract == nil {
			files = append(files, states[len(states)-1].File)
		}
	}
	followsMoves := n.Registries.Head.InPlace(subject) || strings.Contains(subject, "/")
	if len(files) == 0 || !followsMoves {
		return files, nil
	}
	revisions, _ = n.Change.Repo.FirstParentHistory(ctx, n.Change.Base.Commit, files[len(files)-1], "") // a shallow clone has none
	for _, revision := range revisions {
		files = append(files, revision.Path)
	}
	return slices.Compact(files), revisions
}

// namesInPath returns the names that end like a file's path, or like its folder and the subject.
func namesInPath(file, subject string) (names []string) {
	for _, name := range []string{strings.TrimSuffix(file, path.Ext(file)), path.Join(path.Dir(file), path.Base(subject))} {
		for more := true; more; _, name, more = strings.Cut(name, "/") {
			names = append(names, discover.LegalName(name))
		}
	}
	return names
}

// InChange returns the published name of a subject whose rename is among the findings.
func InChange(found []evctl.Finding, subject string) (names []string) {
	for _, f := range found {
		if f.Rule == rules.SubjectClaimedTwice.ID && f.Subject == subject && f.Key != "" {
			names = append(names, f.Key)
		}
	}
	return names
}
