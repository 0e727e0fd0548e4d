package envelope

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/heartbeat"
)

// A remoteLister is a source that lists its subjects over a network. It must be safe for
// concurrent use.
type remoteLister interface {
	Subjects(context.Context) ([]string, error)
}

// parallelSubjects bounds the subjects that are read from a remote registry at once.
const parallelSubjects = 4

var errNoLister = errors.New("the source cannot list its subjects: pass the subjects to NewValidator")

func subjectsOf(ctx context.Context, source evctl.Source) ([]string, error) {
	switch s := source.(type) {
	case evctl.Lister:
		return s.Subjects(), nil
	case remoteLister:
		defer heartbeat.Beat(ctx)
		return s.Subjects(ctx)
	}
	return nil, errNoLister
}

// load reads and compiles the subjects, or all that the source lists. A Validator that loads on
// demand reads the subjects that it uses as well. An error means that the source as a whole has failed.
func (c *Checker) load(ctx context.Context, source evctl.Source, subjects []string) (_ *loadedSchemas, err error) {
	loaded := &loadedSchemas{typeSettings: c.options.typeSettings(source)}
	var optional []string // their absence is no failure
	if c.store.loaded.onDemand() && !isLocal(source) {
		loaded.asked = map[string]bool{}
		if loaded.typeSettings.Match {
			loaded.listed, _ = subjectsOf(ctx, source) // a registry may deny its list
		}
		subjects = loaded.types().Subjects(subjects)
		optional = slices.DeleteFunc(c.usedSubjects(loaded), func(s string) bool { return slices.Contains(subjects, s) })
		slices.Sort(optional)
		if len(subjects)+len(optional)+len(loaded.listed) == 0 { // no other request would show a wrong address
			if _, err := subjectsOf(ctx, source); err != nil {
				return nil, err
			}
		}
	} else {
		subjects = loaded.typeSettings.Index(localSubjects(source)).Subjects(subjects)
	}
	if len(subjects) == 0 && !loaded.onDemand() {
		loaded.problems = skippedFiles(source)
		if subjects, err = subjectsOf(ctx, source); err != nil {
			return nil, err
		}
	}
	if len(subjects) == 0 && c.options.FetchTimeout <= 0 { // else a serializer may register the first
		return nil, errors.New("the source has no subjects")
	}
	read, err := readSubjects(ctx, source, slices.Concat(subjects, slices.Compact(optional)))
	if err != nil {
		return nil, err
	}
	for i, subject := range read {
		if i >= len(subjects) && subject.isAbsent() {
			subject.err = nil
		}
		loaded.add(c.store, subject)
		heartbeat.Beat(ctx)
	}
	c.addMessages(loaded, nil)
	for _, schema := range remoteOnlyVersions(source) {
		loaded.versions = append(loaded.versions, c.store.recompile(schema))
	}
	if len(loaded.versions) == 0 && len(subjects) > 0 {
		return nil, fmt.Errorf("get versions of %s: %w", subjects[0], read[0].err)
	}
	loaded.problems = append(loaded.problems, c.topics.unregistered(loaded)...)
	return loaded, nil
}

// add compiles what the source has returned for a subject. It reuses what the store has compiled.
func (s *loadedSchemas) add(store *schemaStore, subject subjectVersions) {
	if s.onDemand() {
		s.asked[subject.name] = true
	}
	if subject.err != nil {
		s.addUnread(subject.name, subject.err)
		s.problems = append(s.problems, LoadProblem{evctl.SchemaRef{Subject: subject.name}, subject.err})
		return
	}
	var versions []*compiledSchema
	for _, schema := range subject.versions {
		versions = append(versions, store.recompile(schema))
	}
	s.addSubject(versions)
}

func (s *loadedSchemas) addUnread(subject string, err error) {
	if s.unread == nil {
		s.unread = map[string]error{}
	}
	s.unread[subject] = err
}

// skippedFiles returns a problem for each schema file of FromFS that belongs to no subject.
func skippedFiles(source evctl.Source) (problems []LoadProblem) {
	files, ok := source.(*Files)
	if !ok {
		return nil
	}
	for _, path := range slices.Sorted(maps.Keys(files.skipped)) {
		problems = append(problems, LoadProblem{evctl.SchemaRef{Subject: path}, files.skipped[path]})
	}
	return problems
}

type subjectVersions struct {
	name     string
	versions []*evctl.Schema
	err      error
	unlisted bool // the source failed to return the subject, and does not list it
}

func (s subjectVersions) isAbsent() bool { return s.unlisted || errors.Is(s.err, evctl.ErrNotFound) }

// readSubjects returns the versions of each subject. It stops when a remote registry no longer
// answers, instead of waiting for each subject in turn.
func readSubjects(ctx context.Context, source evctl.Source, subjects []string) ([]subjectVersions, error) {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(1)
	remote, isRemote := source.(remoteLister)
	if isRemote {
		group.SetLimit(parallelSubjects)
	}
	read := make([]subjectVersions, len(subjects))
	for i, subject := range subjects {
		group.Go(func() error {
			versions, err := source.Versions(ctx, subject)
			if err == nil && len(versions) == 0 {
				err = evctl.ErrNotFound
			}
			read[i] = subjectVersions{name: subject, versions: versions, err: err}
			if err == nil || errors.Is(err, evctl.ErrNotFound) {
				heartbeat.Beat(ctx)
				return nil
			}
			isDown := ctx.Err() != nil
			if isRemote && !isDown {
				listed, listErr := remote.Subjects(ctx)
				isDown, read[i].unlisted = listErr != nil, !slices.Contains(listed, subject)
			}
			if isDown {
				return fmt.Errorf("get versions of %s: %w", subject, err)
			}
			return nil
		})
	}
	return read, group.Wait()
}

// recompile compiles a schema, unless the store holds an equal one.
func (l *schemaStore) recompile(schema *evctl.Schema) *compiledSchema {
	c := l.compiled[schema.SchemaRef]
	if c == nil || !sameDocument(c.schema, schema) || !maps.EqualFunc(c.schema.Refs, schema.Refs, sameDocument) {
		return compile(schema, l.semantics(schema.Subject))
	}
	own := *c
	own.deleted, own.fetched = false, false
	own.home = nil // or each store would keep all earlier ones alive
	return &own
}

func sameDocument(a, b *evctl.Schema) bool {
	sameIDs := a.ID == b.ID && a.GUID == b.GUID && a.GlueID == b.GlueID && a.HasRuleSet == b.HasRuleSet
	return sameIDs && a.Format == b.Format && a.File == b.File && a.Message == b.Message && bytes.Equal(a.Text, b.Text)
}

// unregistered returns a problem for each subject of Options.Topics that the source lacks.
func (t *topicTable) unregistered(loaded *loadedSchemas) (problems []LoadProblem) {
	types := loaded.types()
	for _, ref := range t.subjects {
		ref.Subject = types.Subject(ref.Subject)
		matches := func(c *compiledSchema) bool {
			hasVersion := ref.Version == 0 || ref.Version == c.schema.Version
			return hasVersion && c.subject() == ref.Subject && !c.isRemoteOnly()
		}
		if loaded.unread[ref.Subject] == nil && !slices.ContainsFunc(loaded.versions, matches) {
			err := fmt.Errorf("a topic's options name this subject: %w%s", evctl.ErrNotFound, loaded.subjectsHint())
			problems = append(problems, LoadProblem{Ref: ref, Err: err})
		}
	}
	return problems
}

// subjectsHint lists the first subjects, since a bundle's names often differ from a registry's.
// The hint is empty if the source may have subjects that are not loaded.
func (s *loadedSchemas) subjectsHint() string {
	const maxListed = 10
	var names []string
	for _, c := range s.versions {
		if !c.isRemoteOnly() {
			names = append(names, c.subject())
		}
	}
	if len(names) == 0 || s.onDemand() {
		return ""
	}
	slices.Sort(names)
	if names = slices.Compact(names); len(names) > maxListed {
		names = append(names[:maxListed], "…")
	}
	return "; the subjects are " + strings.Join(names, ", ")
}
