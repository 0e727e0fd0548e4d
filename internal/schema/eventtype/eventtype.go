// Package eventtype finds the subject that an event type names. The first of these applies:
//
//   - the subject with the type's own name;
//   - the subject that the configuration lists for the type;
//   - if the configuration allows it, the only subject that has the type's words and whose
//     name is no legal type, such as OrderShipped or order-shipped for order.shipped.
package eventtype

import (
	"context"
	"maps"
	"slices"

	"github.com/evctl/evctl"
)

// Settings join types with subjects of other names. The zero value joins none.
type Settings struct {
	Types map[string]string // subjects by type
	Match bool              // a type finds the subject with its words
}

// An Index applies settings to a list of subjects, and never changes. In a nil Index, each
// type names the subject with its own name.
type Index struct {
	settings Settings
	subjects []string
	named    map[string][]string // one subject for each subject's name and each listed type
	byWords  map[string][]string // the subjects whose names are no legal types, by their dotted words
}

// Index returns the index of the subjects, which may repeat.
func (s Settings) Index(subjects []string) *Index {
	s.Types = maps.Clone(s.Types)
	x := &Index{settings: s, subjects: slices.Clone(subjects), named: map[string][]string{}, byWords: map[string][]string{}}
	for name, subject := range s.Types {
		x.named[name] = []string{subject}
	}
	for _, subject := range slices.Compact(slices.Sorted(slices.Values(subjects))) {
		x.named[subject] = []string{subject}
		if !IsLegal(subject) {
			words := dottedWords(subject)
			x.byWords[words] = append(x.byWords[words], subject)
		}
	}
	return x
}

// WithRemote returns an index that also matches the subjects of a source which lists them over
// a network. If the source cannot list them, its subjects keep only their own names.
func (x *Index) WithRemote(ctx context.Context, source evctl.Source) *Index {
	remote, ok := source.(interface {
		Subjects(context.Context) ([]string, error)
	})
	if !ok || x == nil || !x.settings.Match {
		return x
	}
	subjects, err := remote.Subjects(ctx)
	if err != nil {
		return x
	}
	return x.settings.Index(slices.Concat(x.subjects, subjects))
}

// Joins reports whether a type can name a subject with another name.
func (x *Index) Joins() bool { return x != nil && (x.settings.Match || len(x.settings.Types) > 0) }

// Candidates returns the subjects that a type may mean: several if the type is ambiguous.
// The caller must not modify the result.
func (x *Index) Candidates(name string) []string {
	var buffer [maxName]byte
	return x.candidates(append(buffer[:0], name...))
}

// maxName is the length up to which a look-up does not allocate.
const maxName = 256

func (x *Index) candidates(name []byte) []string {
	if x == nil {
		return nil
	}
	if subjects := x.named[string(name)]; subjects != nil || !x.settings.Match || !IsLegal(name) {
		return subjects
	}
	var buffer [maxName]byte
	words := append(buffer[:0], name...)
	for i, c := range words {
		if c == '_' {
			words[i] = '.'
		}
	}
	return x.byWords[string(words)]
}

// Find returns the subject of a type, or "" if the type is unknown or ambiguous.
func (x *Index) Find(name []byte) string {
	if subjects := x.candidates(name); len(subjects) == 1 {
		return subjects[0]
	}
	return ""
}

// Subject returns the subject of a type. An unknown or ambiguous type is returned as it is.
func (x *Index) Subject(name string) string {
	if !x.Joins() {
		return name
	}
	if subjects := x.Candidates(name); len(subjects) == 1 {
		return subjects[0]
	}
	return name
}

// Subjects returns the result of [Index.Subject] for each type.
func (x *Index) Subjects(names []string) []string {
	subjects := slices.Clone(names)
	for i, name := range names {
		subjects[i] = x.Subject(name)
	}
	return subjects
}

// Type returns a legal type that names a subject, or else the subject.
func (x *Index) Type(subject string) string {
	if !x.Joins() || IsLegal(subject) {
		return subject
	}
	listed := slices.Sorted(maps.Keys(x.settings.Types))
	for _, name := range append(listed, dottedWords(subject)) {
		if IsLegal(name) && x.Subject(name) == subject {
			return name
		}
	}
	return subject
}

// Source returns a source that takes event types as well as subjects.
func (x *Index) Source(source evctl.Source) evctl.Source { return typedSource{source, x} }

// IndexOf returns the index behind a result of [Index.Source], and nil for any other source.
func IndexOf(source evctl.Source) *Index {
	typed, _ := source.(typedSource)
	return typed.index
}

type typedSource struct {
	source evctl.Source
	index  *Index
}

func (s typedSource) Versions(ctx context.Context, name string) ([]*evctl.Schema, error) {
	return s.source.Versions(ctx, s.index.Subject(name))
}

func (s typedSource) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	ref.Subject = s.index.Subject(ref.Subject)
	return s.source.Get(ctx, ref)
}
