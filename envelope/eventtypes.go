package envelope

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// typeSettings returns how event types find the subjects of a source. A bundle's settings
// belong to its subjects, so they apply also if the caller passes other options.
func (o Options) typeSettings(source evctl.Source) eventtype.Settings {
	s := eventtype.Settings{Types: map[string]string{}, Match: o.MatchEventTypes}
	if files, ok := source.(*Files); ok && files != nil {
		maps.Copy(s.Types, files.options.EventTypes)
		s.Match = s.Match || files.options.MatchEventTypes
	}
	maps.Copy(s.Types, o.EventTypes)
	return s
}

// localSubjects returns the subjects that a source lists without a network.
func localSubjects(source evctl.Source) []string {
	if lister, ok := source.(evctl.Lister); ok {
		return lister.Subjects()
	}
	return nil
}

// types returns the index of the subjects that are known so far.
func (l *schemaStore) types() *eventtype.Index { return l.typeIndex.Load() }

// sameSubject reports whether two event types or subjects stand for one subject.
func (l *schemaStore) sameSubject(a, b string) bool {
	return a == b || l.types().Subject(a) == l.types().Subject(b)
}

// listRemoteSubjects completes the index with the subjects of a remote source, once. It is
// called only after a name has failed, since a registry may deny its list.
func (l *schemaStore) listRemoteSubjects(ctx context.Context) error {
	remote, isRemote := l.source.(remoteLister)
	if !isRemote || !l.typeSettings.Match {
		return nil
	}
	l.listing.Lock()
	defer l.listing.Unlock()
	if l.listed {
		return nil
	}
	subjects, err := remote.Subjects(ctx)
	if err != nil {
		return fmt.Errorf("list the subjects to match an event type: %w", err)
	}
	l.typeIndex.Store(l.typeSettings.Index(subjects))
	l.listed = true
	return nil
}

// types returns the index of the subjects that are loaded, listed or could not be read.
func (s *loadedSchemas) types() *eventtype.Index {
	subjects := slices.AppendSeq(slices.Clone(s.listed), maps.Keys(s.unread))
	for _, c := range s.versions {
		if !c.isRemoteOnly() {
			subjects = append(subjects, c.subject())
		}
	}
	return s.typeSettings.Index(subjects)
}

// isNameOf reports whether a text names the subject of c.
func (l *schemaStore) isNameOf(c *compiledSchema, name []byte) bool {
	return string(name) == c.schema.Subject || l.types().Find(name) == c.schema.Subject
}

// isTypeOf reports whether a text is a legal event_type that names the subject of c.
func (l *schemaStore) isTypeOf(c *compiledSchema, name []byte) bool {
	if string(name) == c.schema.Subject {
		return c.legal
	}
	return eventtype.IsLegal(name) && l.isNameOf(c, name)
}
