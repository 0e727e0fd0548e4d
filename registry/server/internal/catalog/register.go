package catalog

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/registry/server/internal/schematext"
)

// errStale says that the basis of a registration has changed.
var errStale = errors.New("the subject has changed")

// Register adds a version to a subject, or returns the live version that has the content.
//
// Parsing and comparing hold no lock on the store. The transaction then verifies that
// their basis is unchanged, else all is repeated: the outcome is that of one critical section.
func (c *Catalog) Register(ctx context.Context, subject string, r Request) (Entry, error) {
	subject, r.ID = Canonical(subject), max(r.ID, 0)
	if err := cmp.Or(checkSubject(subject), r.check(), c.refresh(ctx)); err != nil {
		return Entry{}, err
	}
	current := func() basis {
		b, _ := peek(c, func(s *state) (basis, error) { return c.basis(s, subject, r), nil })
		return b
	}
	for locked := false; ; {
		b := current()
		p, e, found, err := c.find(ctx, b, r, func(p *proposal) (Entry, bool) { return c.registered(ctx, p) })
		if found {
			return e, nil
		}
		if err = cmp.Or(b.checkMode(r), err); err == nil && !locked {
			// The writers of one subject take turns, so that they do not void each other's comparisons.
			unlock, err := c.registering.lock(ctx, subject)
			if err != nil {
				return Entry{}, err
			}
			defer unlock()
			if locked = true; !b.equal(current()) {
				continue
			}
		}
		if err == nil {
			if e, err = c.add(ctx, p); err == nil && p.mode != Import && e.countedTwoWays() {
				c.options.Logger.Warn("consumers may decode a nested message of this schema as another one: "+indexAdvice, "subject", e.Subject, "version", e.Version, "id", e.ID)
			}
		}
		// A reference that is deleted while it is being resolved makes a schema look invalid.
		if stale := errors.Is(err, errStale) || HasCode(err, CodeInvalidSchema) && !b.equal(current()); !stale {
			return e, err
		}
	}
}

// registered returns the live version that makes a registration needless.
func (c *Catalog) registered(ctx context.Context, p *proposal) (Entry, bool) {
	r, config := p.request, p.config
	number := r.Version
	if latest := p.latest(); number == Latest && latest != nil {
		number = latest.Version
	}
	candidates := filter(p.versions, func(e Entry) bool {
		return !e.Deleted && (r.ID == 0 || e.ID == r.ID) && (number == 0 || e.Version == number)
	})
	asSent := cmp.Or(config.DefaultMetadata, config.OverrideMetadata) == nil && cmp.Or(config.DefaultRuleSet, config.OverrideRuleSet) == nil
	return c.match(ctx, p, candidates, asSent)
}

func (b basis) checkMode(r Request) error {
	switch err := checkWritable(b.subject, b.mode); {
	case err != nil:
		return err
	case r.ID > 0 && b.mode != Import:
		return wrongMode(b.subject, "is not in import mode")
	case r.ID == 0 && b.unfinished:
		return wrongMode(b.subject, "is not in read-write mode, because an import is incomplete: run evctl registry import again")
	case r.ID == 0 && b.mode == Import:
		return wrongMode(b.subject, "is not in read-write mode")
	}
	return nil
}

// add checks a proposal, unless it is an import, and commits it.
func (c *Catalog) add(ctx context.Context, p *proposal) (Entry, error) {
	r, content, number := p.request, p.content, p.nextVersion()
	if p.mode == Import && r.Version > 0 {
		number = r.Version
	}
	if number > maxNumber {
		return Entry{}, Errorf(CodeNotPermitted, "Subject %s has no version number left", p.subject)
	}
	if p.mode != Import {
		if err := c.admit(ctx, p); err != nil {
			return Entry{}, err
		}
		if p.numbered() {
			content.Metadata = mergeMetadata(content.Metadata, &Metadata{Properties: map[string]string{versionProperty: strconv.Itoa(number)}})
		}
	}
	schema := &Schema{
		Context: contextOf(p.subject), ID: r.ID, Content: content, asSent: content.Type == "PROTOBUF" && p.mode != Import,
		textDigest: p.textDigest, digest: digest(p.textDigest, content.Metadata, content.RuleSet),
	}
	if p.mode != Import {
		if known := c.known(ctx, p, content); known != nil && slices.Equal(known.References, content.References) {
			schema.Content, schema.textDigest, schema.digest = known.Content, known.textDigest, known.digest
		}
	}
	schema.GUID = schematext.GUID(schema.Text, textReferences(schema.References), marshal(schema.Metadata), marshal(schema.RuleSet))
	return write(ctx, c, func(t *transaction) (Entry, error) {
		if !p.equal(c.basis(t.state, p.subject, r)) {
			return Entry{}, errStale
		}
		return t.insert(versionKey{p.subject, number}, schema)
	})
}

// numbered reports whether the new version's metadata repeats its number.
func (p *proposal) numbered() bool {
	metadata := p.request.Metadata
	if latest := p.latest(); metadata == nil && latest != nil {
		metadata = latest.Metadata
	}
	_, ok := metadata.property(versionProperty)
	return ok || p.request.Version != 0
}

// admit returns why a proposal may not be the next version.
func (c *Catalog) admit(ctx context.Context, p *proposal) error {
	if v := p.request.Version; v > 0 && v != p.nextVersion() {
		return invalidSchema("Version is not one more than previous version")
	}
	if i := slices.IndexFunc(p.references, func(e Entry) bool { return e.Deleted }); i >= 0 {
		return noReference(p.request.References[i])
	}
	if p.request.Force {
		return nil
	}
	if err := c.checkOrder(ctx, p); err != nil {
		return err
	}
	verdict, err := c.verdict(ctx, p)
	if err != nil || verdict.Compatible {
		return err
	}
	refusal := Errorf(CodeIncompatible, `Schema being registered is incompatible with an earlier schema for subject "%s", details: [%s, {compatibility: '%s'}]`,
		p.subject, strings.Join(verdict.Messages, ", "), verdict.Level)
	refusal.Findings = verdict.Findings
	return refusal
}

// insert adds a version. The schema has an id only if it is imported.
func (t *transaction) insert(key versionKey, schema *Schema) (Entry, error) {
	imported, counted := schema.ID > 0, min(schema.ID, spareIDs)
	if !imported {
		if schema.ID = t.idOf(schema); schema.ID == 0 {
			if schema.ID = t.nextID(schema.Context); schema.ID > maxNumber {
				return Entry{}, Errorf(CodeNotPermitted, "Context %s has no id left", schema.Context)
			}
			counted = schema.ID
		}
	}
	known := t.schemas[schema.key()]
	if known != nil && known.digest != "" && known.digest != schema.digest && !sameJSON(&known.Content, &schema.Content) {
		return Entry{}, Errorf(CodeNotPermitted, "Overwrite new schema with id %d in context %s is not permitted.", schema.ID, schema.Context)
	}
	if taken, _ := t.find(key.subject, key.number, WithDeleted); taken != nil && taken.ID != schema.ID {
		return Entry{}, Errorf(CodeNotPermitted, "Overwrite version %d of subject %s, which has id %d, is not permitted.", key.number, key.subject, taken.ID)
	}
	if known == nil || known.GUID == "" {
		t.set(schema.key().record(), schema)
	}
	record := t.contexts[schema.Context]
	if next := record.raised(counted, false); record == nil || *next != *record {
		t.set(contextKey(schema.Context), next)
	}
	v := &version{versionKey: key, ID: schema.ID, Time: time.Now().UnixMilli()}
	t.set(key.record(), v)
	// The new version supersedes the soft-deleted ones with its id.
	for _, old := range slices.Clone(t.versions[key.subject]) {
		if !imported && old.Deleted && old.ID == v.ID && len(t.referring(old, WithDeleted)) == 0 {
			t.set(old.record(), nil)
		}
	}
	return t.entry(v), nil
}

// idOf returns the lowest id of equal content in the schema's context, or 0.
func (s *state) idOf(schema *Schema) (id int) {
	for _, other := range s.digests[schema.digest] {
		if other.Context == schema.Context && other.Text == schema.Text && (id == 0 || other.ID < id) {
			id = other.ID
		}
	}
	return id
}
