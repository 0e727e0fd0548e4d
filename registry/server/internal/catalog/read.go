package catalog

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"
)

// Resolve returns the canonical name of a subject, or of the subject that it is an alias of.
func (c *Catalog) Resolve(ctx context.Context, subject string) (string, error) {
	return read(ctx, c, func(s *state) (string, error) { return s.resolve(subject), nil })
}

func (s *state) resolve(subject string) string {
	subject = Canonical(subject)
	context, name := Split(subject)
	if config := s.configs[subject]; config != nil && config.Alias != "" && name != "" {
		return within(context, config.Alias)
	}
	return subject
}

// Subjects lists subjects by prefix: "" is the default context, ":*:" every context.
// A subject counts as deleted if all its versions are.
func (c *Catalog) Subjects(ctx context.Context, prefix string, show Show) ([]string, error) {
	subjects, err := read(ctx, c, func(s *state) ([]string, error) {
		subjects := []string{}
		for subject, list := range s.versions {
			if matches(subject, prefix) && show.includes(newest(list, Live) == nil) {
				subjects = append(subjects, subject)
			}
		}
		return subjects, nil
	})
	slices.Sort(subjects)
	return subjects, err
}

// Entries lists the versions of the subjects that have a prefix, as for Subjects.
func (c *Catalog) Entries(ctx context.Context, prefix string, show Show, latestOnly bool) ([]Entry, error) {
	entries, err := read(ctx, c, func(s *state) ([]Entry, error) {
		entries := []Entry{}
		for subject, list := range s.versions {
			if !matches(subject, prefix) {
				continue
			}
			if !latestOnly {
				entries = append(entries, s.entries(list, show)...)
			} else if v := newest(list, show); v != nil {
				entries = append(entries, s.entry(v))
			}
		}
		return entries, nil
	})
	slices.SortFunc(entries, compareEntries)
	return entries, err
}

// Versions lists the versions of a subject.
func (c *Catalog) Versions(ctx context.Context, subject string, show Show) ([]Entry, error) {
	return read(ctx, c, func(s *state) ([]Entry, error) {
		list := s.versions[Canonical(subject)]
		if len(list) == 0 || show == Live && newest(list, Live) == nil {
			return nil, deletedIf(len(list) > 0, subjectNotFound(subject))
		}
		return s.entries(list, show), nil
	})
}

// namesakes returns a subject and, if it is unqualified, the subjects of that name in other contexts.
func (s *state) namesakes(subject string) []string {
	subjects := []string{Canonical(subject)}
	if strings.HasPrefix(subject, ":.") {
		return subjects
	}
	for context := range s.contexts {
		if other := Qualify(context, subject); context != DefaultContext && s.versions[other] != nil {
			subjects = append(subjects, other)
		}
	}
	slices.Sort(subjects[1:])
	return subjects
}

// Version returns one version. It may answer from another context if the default
// context lacks the subject: check rights on Entry.Subject.
func (c *Catalog) Version(ctx context.Context, subject string, number int, show Show) (Entry, error) {
	return read(ctx, c, func(s *state) (Entry, error) {
		v, err := s.find(Canonical(subject), number, show)
		if err == nil {
			return s.entry(v), nil
		}
		if s.versions[Canonical(subject)] == nil {
			for _, other := range s.namesakes(subject)[1:] {
				if v, err := s.find(other, number, show); err == nil {
					return s.entry(v), nil
				}
			}
		}
		return Entry{}, err
	})
}

// WithMetadata returns the newest version whose metadata has all the properties.
func (c *Catalog) WithMetadata(ctx context.Context, subject string, properties map[string]string, show Show) (Entry, error) {
	entries, err := c.Versions(ctx, subject, show)
	if err != nil {
		return Entry{}, err
	}
	for _, e := range slices.Backward(entries) {
		found := e.Metadata != nil
		for key, value := range properties {
			have, ok := e.Metadata.property(key)
			found = found && ok && have == value
		}
		if found {
			return e, nil
		}
	}
	return Entry{}, noMatch()
}

// ReferencedBy returns the versions that refer to a version, by id. The target may be soft-deleted.
func (c *Catalog) ReferencedBy(ctx context.Context, subject string, number int, show Show) ([]Entry, error) {
	return read(ctx, c, func(s *state) ([]Entry, error) {
		v, err := s.find(Canonical(subject), number, WithDeleted)
		if err != nil {
			return nil, err
		}
		return s.referring(v, show), nil
	})
}

// ByID returns a version that holds the id and whose subject is visible (nil: all are).
// subject is the query parameter: it may be empty, selects the context, and is preferred
// as the holder. A hit costs no query. Cache encodings with Entry.Memo.
func (c *Catalog) ByID(ctx context.Context, id int, subject string, visible func(subject string) bool) (Entry, error) {
	if e, exact := c.holder(id, subject, visible); exact {
		return e, nil
	}
	if err := c.refresh(ctx); err != nil {
		return Entry{}, err
	}
	if e, _ := c.holder(id, subject, visible); e.Schema != nil {
		return e, nil
	}
	return peek(c, func(s *state) (Entry, error) {
		key := idKey{contextOf(s.resolve(subject)), id}
		return Entry{}, deletedIf(s.schemas[key] != nil && s.holders[key] == nil, schemaNotFound(id))
	})
}

// holder also reports whether the answer is exact: no missed registration could give the id another meaning.
func (c *Catalog) holder(id int, subject string, visible func(string) bool) (_ Entry, exact bool) {
	c.mu.RLock()
	defer c.mu.RUnlock()
	s := c.state
	pick := func(list []*version) (found *version) {
		for _, v := range list {
			if (found == nil || !v.Deleted) && (visible == nil || visible(v.subject)) {
				if found = v; !v.Deleted {
					break
				}
			}
		}
		return found
	}
	heldBy := func(subject string) *version {
		list := s.holders[idKey{contextOf(subject), id}]
		from, _ := search(list, versionKey{subject, 0})
		to := from
		for to < len(list) && list[to].subject == subject {
			to++
		}
		return pick(list[from:to])
	}
	context, name := Split(subject)
	if name != "" {
		subject = s.resolve(subject)
		context = contextOf(subject)
		if v := heldBy(subject); v != nil {
			return s.entry(v), true
		}
		for _, other := range s.namesakes(subject)[1:] {
			if v := heldBy(other); v != nil {
				return s.entry(v), false
			}
		}
	}
	if v := pick(s.holders[idKey{context, id}]); v != nil {
		return s.entry(v), name == ""
	}
	return Entry{}, false
}

// Uses returns the versions that hold an id. subject selects the context, as for ByID.
func (c *Catalog) Uses(ctx context.Context, id int, subject string, show Show) ([]Entry, error) {
	if err := c.refresh(ctx); err != nil {
		return nil, err
	}
	e, _ := c.holder(id, subject, nil)
	if e.Schema == nil {
		return nil, schemaNotFound(id)
	}
	return peek(c, func(s *state) ([]Entry, error) { return s.entries(s.holders[e.key()], show), nil })
}

// ByGUID returns the versions that hold a GUID, in all contexts and soft-deleted ones too.
func (c *Catalog) ByGUID(ctx context.Context, guid string) ([]Entry, error) {
	return read(ctx, c, func(s *state) (entries []Entry, _ error) {
		for _, schema := range s.guids[strings.ToLower(guid)] {
			entries = append(entries, s.entries(s.holders[schema.key()], WithDeleted)...)
		}
		if entries == nil {
			return nil, schemaNotFound(guid)
		}
		// The oldest comes first, so that a later schema with the same MD5 cannot replace it.
		slices.SortFunc(entries, compareEntries)
		slices.SortStableFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Time, b.Time) })
		return entries, nil
	})
}

// Contexts lists the contexts; the default context is the first.
func (c *Catalog) Contexts(ctx context.Context) ([]string, error) {
	return read(ctx, c, func(s *state) ([]string, error) {
		names := []string{DefaultContext}
		for _, name := range slices.Sorted(maps.Keys(s.contexts)) {
			if name != DefaultContext && !s.contexts[name].Deleted {
				names = append(names, name)
			}
		}
		return names, nil
	})
}
