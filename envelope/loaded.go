package envelope

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
	"github.com/evctl/evctl/internal/schema/bundlefile"
	"github.com/evctl/evctl/internal/schema/eventtype"
)

// loadedSchemas are all that a Validator knows. A refresh or a fetch derives a new value, and
// never changes one that is in use.
type loadedSchemas struct {
	versions   []*compiledSchema
	fetched    map[wire.Name][]*compiledSchema // by the names that records asked for
	unread     map[string]error                // the subjects that the source failed to return
	problems   []LoadProblem
	superseded []evctl.SchemaRef // see LoadReport

	asked  map[string]bool // the subjects that were read; nil unless the others load on demand
	listed []string        // then all subjects of the source, if types are matched by their words

	typeSettings eventtype.Settings
}

// addSubject adds ascending versions. Only the latest can be a problem, since nobody can
// repair an earlier one.
func (s *loadedSchemas) addSubject(versions []*compiledSchema) {
	s.versions = append(s.versions, versions...)
	numbered := slices.DeleteFunc(slices.Clone(versions), (*compiledSchema).isRemoteOnly)
	for i, c := range numbered {
		switch {
		case c.err == nil || errors.Is(c.err, errNoMessage):
		case i == len(numbered)-1:
			s.problems = append(s.problems, LoadProblem{c.schema.SchemaRef, c.err})
		default:
			s.superseded = append(s.superseded, c.schema.SchemaRef)
		}
	}
}

func (c *compiledSchema) isRemoteOnly() bool { return c.schema.Registry == bundlefile.RemoteOnly }

func (s *loadedSchemas) size() int {
	n := len(s.versions)
	for _, schemas := range s.fetched {
		n += len(schemas)
	}
	return n
}

var errDeleted = errors.New("the source no longer has this version; the loaded copy stays in use")

// keeping adds to freshly loaded schemas the earlier versions that are now missing or broken.
func (s *loadedSchemas) keeping(earlier *loadedSchemas) *loadedSchemas {
	s.fetched = earlier.fetched
	position := map[evctl.SchemaRef]int{}
	for i, c := range s.versions {
		position[c.schema.SchemaRef] = i
	}
	for _, old := range earlier.versions {
		i, listed := position[old.schema.SchemaRef]
		switch {
		case s.lacks(old.subject()):
			s.versions = append(s.versions, old)
		case old.err != nil: // there is nothing to keep
		case listed && s.versions[i].err != nil:
			s.versions[i] = old
		case listed:
		case old.fetched || old.isRemoteOnly() || s.unread[old.subject()] != nil:
			s.versions = append(s.versions, old)
		default:
			kept := *old
			kept.deleted = true
			s.versions = append(s.versions, &kept)
			s.problems = append(s.problems, LoadProblem{old.schema.SchemaRef, errDeleted})
		}
	}
	s.keepUnasked(earlier)
	slices.SortStableFunc(s.problems, func(a, b LoadProblem) int { return compareRefs(a.Ref, b.Ref) })
	return s
}

// keepUnasked adds what an earlier load says about the subjects that this load has not read.
func (s *loadedSchemas) keepUnasked(earlier *loadedSchemas) {
	if !s.onDemand() {
		return
	}
	for _, p := range earlier.problems {
		if s.lacks(p.Ref.Subject) {
			s.problems = append(s.problems, p)
		}
	}
	for _, ref := range earlier.superseded {
		if s.lacks(ref.Subject) {
			s.superseded = append(s.superseded, ref)
		}
	}
	slices.SortFunc(s.superseded, compareRefs)
	for subject, err := range earlier.unread {
		if s.lacks(subject) {
			s.addUnread(subject, err)
		}
	}
	if s.listed == nil {
		s.listed = earlier.listed
	}
	maps.Copy(s.asked, earlier.asked)
}

func compareRefs(a, b evctl.SchemaRef) int {
	return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version))
}

// with returns a copy that also holds the schemas that were fetched for a key.
func (s *loadedSchemas) with(key schemaKey, fetched []*compiledSchema) *loadedSchemas {
	more := *s
	if key.name.Format != wire.Bare {
		more.fetched = map[wire.Name][]*compiledSchema{}
		maps.Copy(more.fetched, s.fetched)
		more.fetched[key.name] = fetched
		return &more
	}
	isFetched := func(c *compiledSchema) bool { return c.schema.SchemaRef == fetched[0].schema.SchemaRef }
	if !slices.ContainsFunc(s.versions, isFetched) {
		more.versions = slices.Concat(s.versions, fetched)
	}
	return &more
}

// seal returns a store that holds the schemas and does no I/O.
func (s *loadedSchemas) seal(options Options, asksRegistry bool) *schemaStore {
	l := newSchemaStore(nil, options)
	l.loaded, l.asksRegistry = s, asksRegistry
	l.directory.list = nil
	l.typeIndex.Store(s.types())
	l.byHeader = headerIndex{map[uint32][]*compiledSchema{}, map[wire.Name][]*compiledSchema{}}

	ascending := slices.Clone(s.versions)
	slices.SortStableFunc(ascending, func(a, b *compiledSchema) int { return compareRefs(a.schema.SchemaRef, b.schema.SchemaRef) })
	for _, c := range ascending {
		if !c.isRemoteOnly() {
			l.addVersion(new(*c)) // a copy, since sealing sets its home
		}
		for _, name := range c.names() {
			l.addName(name, c)
		}
	}
	for name, fetched := range s.fetched {
		for _, c := range fetched {
			l.addName(name, c)
		}
	}
	l.seal()
	return l
}

// addVersion must be called in ascending order. A deleted version is the latest only if the
// subject has no other.
func (l *schemaStore) addVersion(c *compiledSchema) {
	for _, registry := range []string{"", cmp.Or(c.schema.Registry, bundlefile.DefaultRegistry)} {
		ref := evctl.SchemaRef{Registry: registry, Subject: c.subject()}
		if latest := l.compiled[ref]; latest == nil || latest.deleted || !c.deleted {
			l.compiled[ref] = c
		}
		ref.Version = c.schema.Version
		l.compiled[ref] = c
	}
}

func (l *schemaStore) addName(name wire.Name, c *compiledSchema) {
	known := l.directory.known[name]
	if slices.ContainsFunc(known, func(s *evctl.Schema) bool { return s.SchemaRef == c.schema.SchemaRef }) {
		return
	}
	if c.fetched || c.isRemoteOnly() {
		c = new(*c)
		c.unbundled = !slices.ContainsFunc(l.loaded.versions, c.isCopyOf)
	}
	l.directory.known[name] = append(known, c.schema)
	l.named.Store(c.schema, c)
	l.byHeader.add(name, c)
}

// A headerIndex finds compiled schemas by a header's name, without the locks of a directory.
type headerIndex struct {
	ids    map[uint32][]*compiledSchema // a small key is faster to hash
	others map[wire.Name][]*compiledSchema
}

func (x headerIndex) add(name wire.Name, c *compiledSchema) {
	if name.Format == wire.Confluent {
		x.ids[name.ID] = append(x.ids[name.ID], c)
	} else {
		x.others[name] = append(x.others[name], c)
	}
}

func (x headerIndex) find(name *wire.Name) []*compiledSchema {
	if name.Format == wire.Confluent {
		return x.ids[name.ID]
	}
	return x.others[*name]
}
