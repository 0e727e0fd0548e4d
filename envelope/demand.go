package envelope

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/envelope/wire"
)

// loadsOnDemand reports whether a Validator loads the named subjects first, and others when a record needs them.
func (c *Checker) loadsOnDemand(source evctl.Source) bool {
	return c.options.FetchTimeout > 0 && !c.options.RequireAll && !isLocal(source)
}

func isLocal(source evctl.Source) bool {
	_, ok := source.(evctl.Lister)
	return ok
}

// usedSubjects returns the subjects that the options name or that are loaded. A listed event
// type is among them, since a subject with the type's own name takes precedence.
func (c *Checker) usedSubjects(fresh *loadedSchemas) []string {
	used := slices.Collect(maps.Keys(c.store.loaded.asked))
	used = slices.AppendSeq(used, maps.Keys(fresh.typeSettings.Types))
	types := fresh.types()
	for _, ref := range c.topics.subjects {
		used = append(used, types.Subject(ref.Subject))
	}
	return used
}

// allVersions is the version in the key of a whole subject. Without a subject, the key
// stands for all subjects that are not loaded.
const allVersions = -1

func subjectKey(subject string) schemaKey {
	return schemaKey{ref: evctl.SchemaRef{Subject: subject, Version: allVersions}}
}

// A demand collects the subjects that the validation of one record looked for, and that the
// source has not been asked for. It travels in the context, so that it sees every look-up.
type demand struct {
	subjects []schemaKey
	byID     bool // no loaded schema has the $id that a dataschema names
}

type demandKey struct{}

func newDemand() (context.Context, *demand) {
	d := &demand{}
	return context.WithValue(context.Background(), demandKey{}, d), d
}

// demandSubject notes a subject that is not loaded, though the source may have it.
func (s *loadedSchemas) demandSubject(ctx context.Context, subject string) {
	if d, ok := ctx.Value(demandKey{}).(*demand); ok && s.lacks(subject) {
		d.subjects = append(d.subjects, subjectKey(subject))
	}
}

// demandID notes a $id that no loaded schema has.
func demandID(ctx context.Context) {
	if d, ok := ctx.Value(demandKey{}).(*demand); ok {
		d.byID = true
	}
}

func (s *loadedSchemas) onDemand() bool { return s.asked != nil }

// lacks reports whether a subject is left to be loaded on demand.
func (s *loadedSchemas) lacks(subject string) bool {
	return s.onDemand() && subject != "" && !s.asked[subject]
}

// nextFetch returns what to fetch before a verdict is final, or false. A record that passes
// needs only what a full load would hold, and does not ask again for what the source lacked.
func (v *Validator) nextFetch(r *recordReader, found *result, d *demand, tried []schemaKey) (schemaKey, bool) {
	loaded, missing, fails := r.store.loaded, found.missingSchema, found.fails()
	keys := d.subjects
	isID := missing.name.Format != wire.Bare
	isInDoubt := found.unchecked || len(found.findings) > 0
	switch {
	case isID && (r.isJoined || found.exempt || loaded.onDemand() && isInDoubt):
		keys = append(keys, missing)
	case fails && !loaded.lacks(missing.ref.Subject):
		keys = append(keys, missing)
	}
	// No registry finds a schema by its $id or its Avro fingerprint.
	byFingerprint := missing.name.Format == wire.SingleObject && r.expected().Subject == ""
	if fails && loaded.onDemand() && (byFingerprint || d.byID && found.lacksSchema()) {
		keys = append(keys, subjectKey(""))
	}
	for _, key := range keys {
		isOpen := !slices.Contains(tried, key) && (fails || !v.fetches.foundNothing(key))
		if isOpen && key.mayExist() && v.mayFetch(key) {
			found.missingSchema = key
			return key, true
		}
	}
	return schemaKey{}, false
}

// mayExist rules out the numbers beyond a registry's 32-bit integers. A registry answers those
// with an error, which would make the fault of a damaged record temporary.
func (k schemaKey) mayExist() bool {
	return k.name.ID <= math.MaxInt32 && k.ref.Version <= math.MaxInt32
}

func (r *result) lacksSchema() bool {
	return r.unregistered || slices.ContainsFunc(r.batch, func(one result) bool { return one.unregistered })
}

// fetchSubject loads all versions of the subject that a type names. Refreshes then include the subject.
func (v *Validator) fetchSubject(ctx context.Context, name string) (learned bool, err error) {
	c, source := v.current.Load(), v.initial.source
	fresh := &loadedSchemas{typeSettings: c.store.loaded.typeSettings, listed: c.store.loaded.listed, asked: map[string]bool{}}
	if name == "" || fresh.typeSettings.Match && fresh.listed == nil {
		fresh.listed, err = subjectsOf(ctx, source)
	}
	if name == "" && err != nil && !errors.Is(err, errNoLister) { // a name can do without the list
		return false, err
	}
	subjects := []string{fresh.types().Subject(name)}
	if name == "" {
		subjects = slices.DeleteFunc(slices.Clone(fresh.listed), func(s string) bool { return !c.store.loaded.lacks(s) })
	}
	read, err := readSubjects(ctx, source, subjects)
	if err != nil {
		return false, err
	}
	for _, subject := range read {
		if subject.isAbsent() {
			continue
		}
		if subject.err != nil && name != "" { // it is asked for again, and takes no memory meanwhile
			err = cmp.Or(err, fmt.Errorf("get versions of %s: %w", subject.name, subject.err))
			continue
		}
		fresh.add(c.store, subject)
	}
	if len(fresh.asked) > 0 {
		c.addMessages(fresh, c.store.loaded.versions)
		v.replace(fresh)
	}
	return len(fresh.asked) > 0, err
}
