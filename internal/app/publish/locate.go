package publish

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/ci/config"
	"github.com/evctl/evctl/internal/app/sources"
	"github.com/evctl/evctl/internal/schema/discover"
	"github.com/evctl/evctl/internal/text"
	"github.com/evctl/evctl/registry/dir"
)

// Located says where a remote registry has the repository's subjects.
type Located struct {
	Names []RemoteName // those that the subject name template does not give
	Lines []string     // for the user: what is missing or ambiguous, and which modes differ
}

// A RemoteName is the value of remote-name for a subject.yaml, which need not exist.
type RemoteName struct{ File, Remote string }

// A locator pairs local subjects with remote ones.
type locator struct {
	matcher
	cfg       *config.Config
	local     *dir.Registry
	remote    sources.Remote             // by the registry's own names
	ours      map[string][]*evctl.Schema // the local subjects without a pair
	theirs    map[string][]*evctl.Schema // the remote subjects without a pair
	pairs     map[string]string          // remote names by local name
	ambiguous map[string][]string        // candidates by local name
	Located
}

// Locate finds each local subject in the remote registry: by its name, else by a version that
// both have, else by the full name of its record. It writes nothing.
func Locate(ctx context.Context, cfg *config.Config) (_ Located, err error) {
	local, close, err := sources.OpenLocal(ctx, cfg)
	if err != nil {
		return Located{}, err
	}
	defer func() { err = errors.Join(err, close()) }()
	remote, err := sources.OpenVerbatim(cfg.Registry)
	if err != nil {
		return Located{}, err
	}
	listed, err := remote.RemoteSubjects(ctx)
	if err != nil {
		return Located{}, err
	}
	l := &locator{cfg: cfg, local: local, remote: remote, pairs: map[string]string{}, ambiguous: map[string][]string{}}
	if err := l.readUnpaired(ctx, l.pairByName(listed)); err != nil {
		return Located{}, err
	}
	l.pairBy(func(s *evctl.Schema) string { return fmt.Sprint(l.key(ctx, s)) })
	l.pairBy(func(s *evctl.Schema) string { return qualifiedName(ctx, s) })
	l.describePairs(len(listed))
	err = errors.Join(l.describeModes(ctx), l.describeJavaHints(ctx))
	return l.Located, err
}

// pairByName returns the remote names that remain.
func (l *locator) pairByName(listed []string) []string {
	names := sources.NamesOf(l.cfg.Registry.SubjectName, l.local)
	taken := map[string]bool{}
	for _, name := range l.local.Subjects() {
		if theirs := names.Theirs(name); slices.Contains(listed, theirs) {
			l.pairs[name] = theirs
			taken[theirs] = true
		}
	}
	return slices.DeleteFunc(slices.Clone(listed), func(theirs string) bool { return taken[theirs] })
}

// readUnpaired reads the remote subjects only if a local subject lacks a pair.
func (l *locator) readUnpaired(ctx context.Context, free []string) error {
	l.ours, l.theirs = map[string][]*evctl.Schema{}, map[string][]*evctl.Schema{}
	current, err := dir.Open(sources.WorkTree(ctx, l.cfg), sources.Layout(l.cfg))
	if err != nil {
		return err
	}
	for _, name := range current.Subjects() {
		if l.pairs[name] != "" {
			continue
		}
		if l.ours[name], err = l.local.Versions(ctx, name); err != nil { // a shallow clone has no history
			l.ours[name], err = current.Versions(ctx, name)
		}
		if err != nil {
			return err
		}
	}
	if len(l.ours) == 0 {
		return nil
	}
	versions := make([][]*evctl.Schema, len(free))
	err = readEach(ctx, free, func(string) {}, func(ctx context.Context, i int) (err error) {
		if versions[i], err = l.remote.Versions(ctx, free[i]); sources.IsUnreadable(err) {
			return nil
		}
		return err
	})
	for i, theirs := range free {
		l.theirs[theirs] = versions[i]
	}
	return err
}

// qualifiedName returns the record name of an Avro or Protobuf schema with a namespace, or "".
// It finds the schemas that a serializer has annotated, such as with avro.java.string.
func qualifiedName(ctx context.Context, s *evctl.Schema) string {
	if name := sources.RecordName(ctx, s); s.Format != evctl.JSON && strings.Contains(name, ".") {
		return string(s.Format) + " " + name
	}
	return ""
}

// pairBy pairs two subjects whose versions share a key, if neither has another candidate.
// An empty key matches nothing.
func (l *locator) pairBy(key func(*evctl.Schema) string) {
	holders := map[string][]string{}
	for theirs, versions := range l.theirs {
		for _, v := range versions {
			if k := key(v); k != "" {
				holders[k] = append(holders[k], theirs)
			}
		}
	}
	candidates, claims := map[string][]string{}, map[string]int{}
	for name, versions := range l.ours {
		var found []string
		for _, v := range versions {
			found = append(found, holders[key(v)]...)
		}
		slices.Sort(found)
		for _, theirs := range slices.Compact(found) {
			candidates[name] = append(candidates[name], theirs)
			claims[theirs]++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(candidates)) {
		theirs := candidates[name][0]
		if len(candidates[name]) > 1 || claims[theirs] > 1 {
			l.ambiguous[name] = candidates[name]
			continue
		}
		l.pairs[name] = theirs
		l.Names = append(l.Names, RemoteName{l.settingsFile(name), theirs})
		delete(l.ours, name)
		delete(l.theirs, theirs)
	}
}

func (l *locator) settingsFile(name string) string {
	file := l.local.SettingsPosition(name, "").File // without settings, a file of the subject
	embedded := path.Join(l.cfg.Registry.Dir, l.cfg.Registry.Name, name)
	switch {
	case discover.OwnName(file) == settingsName:
		return file
	case path.Dir(file) == embedded:
		return path.Join(embedded, settingsName)
	}
	return path.Join(l.cfg.SubjectsDir(), name, settingsName)
}

func (l *locator) describePairs(listed int) {
	known := slices.Compact(slices.Sorted(maps.Values(l.pairs)))
	l.Lines = append(l.Lines, fmt.Sprintf("%d of the registry's %s found in this repository, %d by content", len(known), text.Count(listed, "subject", "subjects"), len(l.Names)))
	var missing, ambiguous []string
	for _, name := range slices.Sorted(maps.Keys(l.ours)) {
		if candidates := l.ambiguous[name]; candidates != nil {
			ambiguous = append(ambiguous, fmt.Sprintf("%s has no unique match (%s): before a push, set remote-name in %s", name, listOf(candidates), l.settingsFile(name)))
		} else {
			missing = append(missing, name)
		}
	}
	l.Lines = append(l.Lines, text.Shorten(ambiguous, "subjects without a unique match")...)
	if len(missing) > 0 {
		l.Lines = append(l.Lines, "not in the registry, so evctl registry push would add: "+listOf(missing))
	}
}

// describeModes adds one line for each pair of modes that differ.
func (l *locator) describeModes(ctx context.Context) error {
	names := slices.Sorted(maps.Keys(l.pairs))
	differences := make([]string, len(names))
	err := readEach(ctx, names, func(string) {}, func(ctx context.Context, i int) error {
		ours := modeOf(l.cfg, l.local, names[i])
		theirs, word, err := l.remote.Mode(ctx, l.pairs[names[i]])
		switch {
		case sources.IsNoMode(err):
		case err != nil && word == "":
			return err
		case err != nil || theirs != ours:
			differences[i] = fmt.Sprintf("the mode is %s in the registry but %s here", word, ours)
		}
		return nil
	})
	subjects := map[string][]string{}
	for i, difference := range differences {
		if difference != "" {
			subjects[difference] = append(subjects[difference], names[i])
		}
	}
	for _, difference := range slices.Sorted(maps.Keys(subjects)) {
		l.Lines = append(l.Lines, difference+": "+listOf(subjects[difference]))
	}
	if len(subjects) > 0 {
		l.Lines = append(l.Lines, "to follow the registry, set compatibility or overrides in evctl.yaml")
	}
	return err
}

func listOf(subjects []string) string { return strings.Join(text.Shorten(subjects, "subjects"), ", ") }
