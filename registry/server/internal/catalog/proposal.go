package catalog

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/schematext"
)

// maxNumber is the largest id and version: clients hold them in 32 bits.
const maxNumber = math.MaxInt32

// A basis is all of the state that the answer to a request rests on.
type basis struct {
	subject    string
	versions   []Entry // soft-deleted ones too
	references []Entry // the target of each reference; zero if there is none
	config     Config
	mode       string
	unfinished bool // see UnfinishedScope
	textOnly   bool // see find
}

func (c *Catalog) basis(s *state, subject string, r Request) basis {
	b := basis{subject: subject, versions: s.entries(s.versions[subject], WithDeleted), config: s.config(subject, c.options.Level), mode: s.mode(subject)}
	b.unfinished = s.unfinished()
	for _, ref := range r.References {
		var target Entry
		if v, err := s.find(within(contextOf(subject), ref.Subject), ref.Version, WithDeleted); err == nil {
			target = s.entry(v)
		}
		b.references = append(b.references, target)
	}
	return b
}

func (b basis) equal(other basis) bool {
	same := func(a, b Entry) bool {
		return a.Version == b.Version && a.Deleted == b.Deleted && (a.Schema == b.Schema || a.key() == b.key() && a.digest == b.digest)
	}
	return b.mode == other.mode && slices.EqualFunc(b.versions, other.versions, same) &&
		slices.EqualFunc(b.references, other.references, same) && reflect.DeepEqual(b.config, other.config)
}

// latest returns the newest live version, or nil.
func (b basis) latest() *Entry {
	for i, e := range slices.Backward(b.versions) {
		if !e.Deleted {
			return &b.versions[i]
		}
	}
	return nil
}

func (b basis) nextVersion() int {
	if len(b.versions) == 0 {
		return 1
	}
	return b.versions[len(b.versions)-1].Version + 1
}

// check validates what can be validated without the state.
func (r Request) check() error {
	if _, ok := schematext.FormatOf(r.Type); !ok {
		return invalidSchema("Invalid schema type %s", r.Type)
	}
	switch {
	case len(r.References) > schematext.MaxReferences:
		return invalidSchema("the schema is over the limit of %d references", schematext.MaxReferences)
	case hasNUL([]any{r.References, r.Metadata, r.RuleSet}):
		return invalidSchema("a reference, the metadata or the rule set contains a NUL byte")
	case r.ID > maxNumber:
		return invalidSchema("the id is over the limit of %d", maxNumber)
	case r.Version > maxNumber || r.Version < Latest:
		return invalidVersion(strconv.Itoa(r.Version))
	}
	return r.RuleSet.check()
}

// A proposal is a request that was parsed on a basis.
type proposal struct {
	basis
	request    Request
	content    Content       // as it would be stored, but for versionProperty
	sent       *Schema       // the text before it is printed, without an id
	source     *evctl.Schema // for the Decider
	textDigest string
	normalize  bool
	lookup     bool
}

// propose resolves the references, and validates a schema that is new. A request
// without text stands for the latest version with other metadata or rules.
func (c *Catalog) propose(ctx context.Context, b basis, r Request) (_ *proposal, err error) {
	if err := c.reserveFor(ctx, b, r); err != nil {
		return nil, err
	}
	p := &proposal{basis: b, request: r, content: r.Content}
	content, latest := &p.content, b.latest()
	if strings.TrimSpace(r.Text) == "" {
		if latest == nil || r.Metadata == nil && r.RuleSet == nil && r.Version == 0 {
			return nil, Errorf(CodeInvalidSchema, "Empty schema")
		}
		content.Type, content.Text, content.References = latest.Type, latest.Text, latest.References
	} else if content.References, err = p.pinReferences(); err != nil {
		return nil, err
	}
	content.Type = cmp.Or(content.Type, "AVRO")
	importing := b.mode == Import && r.ID > 0
	p.normalize = r.Normalize || !importing && b.config.Normalize != nil && *b.config.Normalize
	if p.normalize {
		sorted := schematext.NormalizeReferences(textReferences(content.References))
		content.References = nil
		for _, ref := range sorted {
			content.References = append(content.References, Reference(ref))
		}
	}
	content.Metadata, content.RuleSet = mergeMetadata(r.Metadata), mergeRuleSets(r.RuleSet)
	if !importing {
		var previous Content
		if latest != nil {
			previous = latest.Content
		}
		content.Metadata = mergeMetadata(b.config.DefaultMetadata, cmp.Or(r.Metadata, previous.Metadata.withoutVersion()), b.config.OverrideMetadata)
		content.RuleSet = mergeRuleSets(b.config.DefaultRuleSet, cmp.Or(r.RuleSet, previous.RuleSet), b.config.OverrideRuleSet)
	}
	err = c.parse(ctx, p, importing)
	if errors.Is(err, schematext.ErrInvalid) && p.sent != nil {
		// Other registries accept what evctl finds invalid, and the producers of such a schema keep its id.
		if importing && (content.Type == "PROTOBUF" || json.Valid(p.source.Text)) || c.tolerates(b.config, p.source) || c.known(ctx, p, *content) != nil {
			return p, nil
		}
		for range c.twins(ctx, p, p.versions) {
			return p, nil
		}
	}
	if err != nil {
		return nil, textError(err)
	}
	return p, nil
}

// parse sets the texts of a proposal. It sets them also for a schema that is readable but invalid.
func (c *Catalog) parse(ctx context.Context, p *proposal, importing bool) error {
	source, err := c.source(ctx, contextOf(p.subject), p.content)
	if err == nil {
		p.source, err = schematext.AsSent(ctx, source, p.request.Normalize)
	}
	if err != nil {
		return err
	}
	p.source.Subject, p.source.Version = p.subject, p.nextVersion()
	p.content.Text = string(p.source.Text)
	p.sent = &Schema{Context: contextOf(p.subject), Content: p.content}
	if i := slices.IndexFunc(p.versions, func(e Entry) bool { return e.hasText(p.content) }); i >= 0 && !p.normalize {
		p.textDigest = p.versions[i].textDigest
		return nil
	}
	canonical, err := schematext.Canonical(ctx, p.source, p.normalize)
	if err != nil {
		canonical = p.content.Text
	}
	p.textDigest = digest(p.content.Type, canonical, p.content.References)
	// An import keeps the text, and so the GUID, that the other registry has.
	if p.content.Type != "PROTOBUF" && (!importing || p.normalize) {
		p.content.Text, p.source.Text = canonical, []byte(canonical)
	}
	return err
}

// pinReferences replaces Latest by a number, so that an id never changes its meaning.
func (p *proposal) pinReferences() (refs []Reference, _ error) {
	for i, ref := range p.request.References {
		if p.references[i].Schema == nil {
			return nil, noReference(ref)
		}
		ref.Version = p.references[i].Version
		refs = append(refs, ref)
	}
	return refs, nil
}

// match returns the best of the versions that has the proposed schema, with the
// metadata and rules that a registration would give it or, with asSent, those of the request.
func (c *Catalog) match(ctx context.Context, p *proposal, versions []Entry, asSent bool) (Entry, bool) {
	same := func(e Entry, metadata *Metadata, rules *RuleSet) bool {
		stored := e.Metadata
		if _, ok := metadata.property(versionProperty); !ok {
			stored = stored.withoutVersion()
		}
		return sameJSON(stored, metadata) && sameJSON(e.RuleSet, rules)
	}
	for e := range c.twins(ctx, p, versions) {
		if same(e, p.content.Metadata, p.content.RuleSet) || asSent && same(e, mergeMetadata(p.request.Metadata), mergeRuleSets(p.request.RuleSet)) {
			return e, true
		}
	}
	return Entry{}, false
}

func filter(entries []Entry, keep func(Entry) bool) []Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e Entry) bool { return !keep(e) })
}

// Lookup returns the version of a subject that has the request's content. It may answer
// from another context if the default context lacks the subject: check rights on Entry.Subject.
func (c *Catalog) Lookup(ctx context.Context, subject string, r Request, show Show) (Entry, error) {
	bases, err := read(ctx, c, func(s *state) (bases []basis, _ error) {
		names := []string{Canonical(subject)}
		if s.versions[names[0]] == nil {
			names = s.namesakes(subject)
		}
		for _, name := range names {
			if newest(s.versions[name], show) != nil {
				bases = append(bases, c.basis(s, name, r))
			}
		}
		if bases == nil {
			return nil, deletedIf(s.versions[names[0]] != nil, subjectNotFound(subject))
		}
		return bases, nil
	})
	if err != nil {
		return Entry{}, err
	}
	if err := r.check(); err != nil {
		return Entry{}, err
	}
	for _, b := range bases {
		versions := filter(b.versions, func(e Entry) bool { return show.includes(e.Deleted) })
		p, e, found, invalid := c.find(ctx, b, r, func(p *proposal) (Entry, bool) {
			p.lookup = true
			return c.match(ctx, p, versions, true)
		})
		if found || HasCode(invalid, CodeBusy) {
			return e, invalid
		}
		if b.subject == Canonical(subject) {
			if invalid != nil && strings.TrimSpace(r.Text) != "" {
				return Entry{}, invalid
			}
			if p != nil && ctx.Err() == nil && (p.sent.countedTwoWays() || b.latest() != nil && b.latest().countedTwoWays()) {
				return Entry{}, Errorf(CodeSchemaNotFound, "Schema not found. Texts whose message indexes differ share no id: %s", indexAdvice)
			}
			return Entry{}, cmp.Or(failure(ctx.Err()), noMatch())
		}
	}
	return Entry{}, subjectNotFound(subject)
}
