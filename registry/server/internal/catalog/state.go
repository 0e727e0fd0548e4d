package catalog

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/evctl/evctl/registry/server/internal/store"
)

// The kinds of record. With the JSON forms of their values they are the store's format.
const (
	kindConfig  = "config"  // by scope: Config
	kindContext = "context" // by context: contextRecord
	kindMode    = "mode"    // by scope: string
	kindSchema  = "schema"  // by context and id: schemaRecord
	kindVersion = "version" // by subject and number: version
)

// A contextRecord is never removed, so that its counter never falls.
type contextRecord struct {
	LastID  int  `json:"lastId"`
	Deleted bool `json:"deleted,omitempty"`
	// Spare says that LastID counts although it is above spareIDs. In earlier releases an import could raise it that far.
	Spare bool `json:"spare,omitempty"`
}

// A schemaRecord is never removed. When no version holds the id any more only the
// digest stays, which keeps the id from being imported with other content.
type schemaRecord struct {
	Digest     string `json:"digest"`
	TextDigest string `json:"textDigest,omitempty"`
	GUID       string `json:"guid,omitempty"`
	AsSent     bool   `json:"asSent,omitempty"`
	Content
}

type version struct {
	versionKey
	ID      int   `json:"id"`
	Time    int64 `json:"ts"`
	Deleted bool  `json:"deleted,omitempty"`
}

type versionKey struct {
	subject string
	number  int
}

type idKey struct {
	context string
	id      int
}

func (v *version) idKey() idKey { return idKey{contextOf(v.subject), v.ID} }

func (k versionKey) record() store.Key {
	return store.Key{Kind: kindVersion, Name: k.subject, Number: k.number}
}

func (k idKey) record() store.Key { return store.Key{Kind: kindSchema, Name: k.context, Number: k.id} }

func (s *Schema) key() idKey { return idKey{s.Context, s.ID} }

// A state is the content of the store at one position, with indexes. Values are
// replaced, never changed.
type state struct {
	at       store.Position
	configs  map[string]*Config
	contexts map[string]*contextRecord
	modes    map[string]*string
	schemas  map[idKey]*Schema
	versions map[string][]*version // by subject, ascending

	holders   map[idKey][]*version // sorted
	guids     map[string][]*Schema
	digests   map[string][]*Schema
	referrers map[versionKey][]*Schema
}

func newState() *state {
	return &state{
		configs: map[string]*Config{}, contexts: map[string]*contextRecord{}, modes: map[string]*string{},
		schemas: map[idKey]*Schema{}, versions: map[string][]*version{},
		holders: map[idKey][]*version{}, guids: map[string][]*Schema{}, digests: map[string][]*Schema{},
		referrers: map[versionKey][]*Schema{},
	}
}

// A change gives a key a value: a pointer to the type of its kind, or nil to remove it.
type change struct {
	key   store.Key
	value any
}

func (c change) encode() store.Record {
	value := c.value
	if s, ok := value.(*Schema); ok {
		value = schemaRecord{s.digest, s.textDigest, s.GUID, s.asSent, s.Content}
	}
	if value == nil {
		return store.Record{Key: c.key}
	}
	return store.Record{Key: c.key, Value: string(marshal(value))}
}

// marshal encodes one of this package's types, which cannot fail.
func marshal(value any) []byte {
	data, _ := json.Marshal(value)
	return data
}

// decode returns the changes in key order, in which the indexes grow at their ends.
func decode(records []store.Record) ([]change, error) {
	slices.SortFunc(records, func(a, b store.Record) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name), cmp.Compare(a.Number, b.Number))
	})
	changes := make([]change, len(records))
	for i, r := range records {
		var value any
		switch r.Kind {
		case kindConfig:
			value = new(Config)
		case kindContext:
			value = new(contextRecord)
		case kindMode:
			value = new(string)
		case kindSchema:
			value = new(schemaRecord)
		case kindVersion:
			value = &version{versionKey: versionKey{r.Name, r.Number}}
		default:
			return nil, fmt.Errorf("the store has a record of the unknown kind %q", r.Kind)
		}
		if r.Value == "" {
			value = nil
		} else if err := json.Unmarshal([]byte(r.Value), value); err != nil {
			return nil, fmt.Errorf("the store's record %s %q %d is damaged: %w", r.Kind, r.Name, r.Number, err)
		}
		if s, ok := value.(*schemaRecord); ok {
			value = &Schema{Context: r.Name, ID: r.Number, GUID: s.GUID, Content: s.Content, digest: s.Digest, textDigest: s.TextDigest, asSent: s.AsSent}
		}
		changes[i] = change{r.Key, value}
	}
	return changes, nil
}

// content returns the changes that lead from an empty state to this one, in no order.
func (s *state) content() (changes []change) {
	for scope, config := range s.configs {
		changes = append(changes, change{configKey(scope), config})
	}
	for name, record := range s.contexts {
		changes = append(changes, change{contextKey(name), record})
	}
	for scope, mode := range s.modes {
		changes = append(changes, change{modeKey(scope), mode})
	}
	for key, schema := range s.schemas {
		changes = append(changes, change{key.record(), schema})
	}
	for _, list := range s.versions {
		for _, v := range list {
			changes = append(changes, change{v.record(), v})
		}
	}
	return changes
}

// apply makes a change, and returns the change that undoes it.
func (s *state) apply(c change) change {
	switch name := c.key.Name; c.key.Kind {
	case kindConfig:
		c.value = swap(s.configs, name, c.value)
	case kindContext:
		c.value = swap(s.contexts, name, c.value)
	case kindMode:
		c.value = swap(s.modes, name, c.value)
	case kindSchema:
		key := idKey{name, c.key.Number}
		s.indexSchema(s.schemas[key], false)
		c.value = swap(s.schemas, key, c.value)
		s.indexSchema(s.schemas[key], true)
	case kindVersion:
		key := versionKey{name, c.key.Number}
		next, _ := c.value.(*version)
		c.value = nil
		if old := setSorted(s.versions, name, key, next); old != nil {
			setSorted(s.holders, old.idKey(), key, nil)
			c.value = old
		}
		if next != nil {
			setSorted(s.holders, next.idKey(), key, next)
		}
	}
	return c
}

func swap[K comparable, V any](m map[K]*V, key K, value any) (old any) {
	if v, ok := m[key]; ok {
		old = v
	}
	if value == nil {
		delete(m, key)
	} else {
		m[key] = value.(*V)
	}
	return old
}

func search(list []*version, key versionKey) (int, bool) {
	return slices.BinarySearchFunc(list, key, func(v *version, k versionKey) int {
		return cmp.Or(cmp.Compare(v.subject, k.subject), cmp.Compare(v.number, k.number))
	})
}

// setSorted inserts, replaces or, if next is nil, removes a version in a sorted list.
func setSorted[K comparable](m map[K][]*version, name K, key versionKey, next *version) (old *version) {
	list := m[name]
	i, found := search(list, key)
	if found {
		old = list[i]
	}
	switch {
	case found && next != nil:
		list[i] = next
	case found:
		setList(m, name, slices.Delete(list, i, i+1))
	case next != nil:
		m[name] = slices.Insert(list, i, next)
	}
	return old
}

func setList[K comparable, V any](m map[K][]V, key K, list []V) {
	if m[key] = list; len(list) == 0 {
		delete(m, key)
	}
}

func (s *state) indexSchema(schema *Schema, add bool) {
	if schema == nil || schema.GUID == "" {
		return
	}
	update := func(list []*Schema) []*Schema {
		if add {
			return append(list, schema)
		}
		for i, other := range slices.Backward(list) {
			if other == schema {
				return slices.Delete(list, i, i+1)
			}
		}
		return list
	}
	setList(s.guids, schema.GUID, update(s.guids[schema.GUID]))
	setList(s.digests, schema.digest, update(s.digests[schema.digest]))
	for _, ref := range schema.References {
		key := versionKey{within(schema.Context, ref.Subject), ref.Version}
		setList(s.referrers, key, update(s.referrers[key]))
	}
}

func (s *state) entry(v *version) Entry {
	return Entry{Subject: v.subject, Version: v.number, Schema: s.schemas[v.idKey()], Time: v.Time, Deleted: v.Deleted}
}

func (s *state) entries(list []*version, show Show) []Entry {
	entries := make([]Entry, 0, len(list))
	for _, v := range list {
		if show.includes(v.Deleted) {
			entries = append(entries, s.entry(v))
		}
	}
	return entries
}

// newest returns the last version of a list that is selected, or nil.
func newest(list []*version, show Show) *version {
	for _, v := range slices.Backward(list) {
		if show.includes(v.Deleted) {
			return v
		}
	}
	return nil
}

// find returns a version of a subject. Latest never is a soft-deleted one.
func (s *state) find(subject string, number int, show Show) (*version, error) {
	list := s.versions[subject]
	i, known := search(list, versionKey{subject, number})
	if number == Latest {
		if v := newest(list, Live); v != nil {
			return v, nil
		}
		known = len(list) > 0
	} else if known && show.includes(list[i].Deleted) {
		return list[i], nil
	}
	if newest(list, show) == nil {
		return nil, deletedIf(known, subjectNotFound(subject))
	}
	return nil, deletedIf(known, versionNotFound(number))
}

// referring returns the versions that refer to a version, by id.
func (s *state) referring(v *version, show Show) []Entry {
	entries := []Entry{}
	for _, schema := range s.referrers[v.versionKey] {
		entries = append(entries, s.entries(s.holders[schema.key()], show)...)
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Or(cmp.Compare(a.ID, b.ID), compareEntries(a, b)) })
	return slices.Compact(entries)
}

func compareEntries(a, b Entry) int {
	return cmp.Or(cmp.Compare(a.Subject, b.Subject), cmp.Compare(a.Version, b.Version))
}
