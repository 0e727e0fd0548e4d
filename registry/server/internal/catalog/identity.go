package catalog

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"iter"
	"slices"
	"strings"
	"sync"

	"github.com/evctl/evctl/internal/schema/protobuf"
	"github.com/evctl/evctl/internal/schema/sameschema"
	"github.com/evctl/evctl/registry/server/internal/schematext"
)

func digest(parts ...any) string {
	sum := sha256.Sum256(marshal(parts))
	return hex.EncodeToString(sum[:])
}

// A lazy value is computed by its first user. A failure is not kept.
type lazy[T any] struct {
	mu    sync.Mutex
	value *T
}

func (l *lazy[T]) get(compute func() (T, error)) (T, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.value != nil {
		return *l.value, nil
	}
	value, err := compute()
	if err == nil {
		l.value = &value
	}
	return value, err
}

// An identity holds what is derived from a text to find it. It is never stored.
type identity struct {
	structure lazy[sameschema.Digest]
	indexes   lazy[protobuf.Indexes]
}

func (s *Schema) messageIndexes() protobuf.Indexes {
	indexes, _ := s.identity.indexes.get(func() (protobuf.Indexes, error) { return protobuf.ReadIndexes([]byte(s.Text)), nil })
	return indexes
}

func (c *Catalog) structure(ctx context.Context, s *Schema) (sameschema.Digest, error) {
	return s.identity.structure.get(func() (sameschema.Digest, error) {
		source, err := c.source(ctx, s.Context, s.Content)
		if err != nil {
			return sameschema.Digest{}, err
		}
		return sameschema.Key(ctx, source), ctx.Err()
	})
}

// hasText reports whether a stored schema has exactly the text and the references of other content.
func (s *Schema) hasText(other Content) bool {
	return s.Type == other.Type && s.Text == other.Text && slices.Equal(s.References, other.References)
}

// twins yields the versions that hold the proposed schema, whatever their metadata: those with
// its exact text, then those that print alike, then those with its structure, then those that Karapace
// made of it. A subject may hold one structure under several ids, and this order keeps each producer with its own.
func (c *Catalog) twins(ctx context.Context, p *proposal, versions []Entry) iter.Seq[Entry] {
	reduced := sync.OnceValue(func() *Schema { return c.reduced(ctx, p) })
	tests := []func(*Schema) bool{
		func(s *Schema) bool { return s.hasText(p.sent.Content) },
		func(s *Schema) bool { return s.textDigest == p.textDigest && p.decodesWith(s) },
		func(s *Schema) bool { return c.sameStructure(ctx, p.sent, s) && p.decodesWith(s) },
		func(s *Schema) bool { return reduced() != nil && c.sameStructure(ctx, reduced(), s) },
	}
	if p.normalize { // the request stands for its normal form
		tests[0], tests[1] = tests[1], tests[0]
	}
	states := []bool{false, true}
	if p.textOnly { // the start of the same order
		tests, states = tests[:2], states[:1]
	}
	return func(yield func(Entry) bool) {
		for _, deleted := range states {
			for _, test := range tests {
				for _, e := range slices.Backward(versions) {
					if e.Deleted == deleted && test(e.Schema) && !yield(e) {
						return
					}
				}
			}
		}
	}
}

// reduced returns the proposed schema as Karapace stores it, or nil if that loses nothing.
func (c *Catalog) reduced(ctx context.Context, p *proposal) *Schema {
	source := *p.source
	source.Text = []byte(p.request.Text)
	text, differs := schematext.AsKarapaceStores(ctx, &source)
	if !differs {
		return nil
	}
	return &Schema{Context: p.sent.Context, Content: Content{Type: p.sent.Type, Text: text, References: p.sent.References}}
}

// sameStructure also asks for the same references, so that a new version can move to others.
// A proposal may have none: a serializer of generated classes writes them out.
func (c *Catalog) sameStructure(ctx context.Context, sent, s *Schema) bool {
	sorted := func(refs []Reference) []schematext.Reference {
		return schematext.NormalizeReferences(textReferences(refs))
	}
	if s.Type != sent.Type || len(sent.References) > 0 && !slices.Equal(sorted(s.References), sorted(sent.References)) {
		return false
	}
	proposed, err := c.structure(ctx, sent)
	if err != nil {
		return false
	}
	stored, err := c.structure(ctx, s)
	return err == nil && stored == proposed
}

// decodesWith reports whether a stored text has the message indexes that the sender of the
// proposal writes. The Java client counts declarations only. It alone declares every entry of a
// map. It also looks a served text up in its own print, which has all maps before nested messages;
// other clients send such a text too and count the entries, so the sender must say that it is Java.
func (p *proposal) decodesWith(s *Schema) bool {
	if s.Type != "PROTOBUF" {
		return true
	}
	sent, stored := p.sent.messageIndexes(), s.messageIndexes()
	java := sent.Entries && sent.Declared == sent.Compiled && !schematext.IsDescriptor(p.request.Text) ||
		p.request.Java && p.lookup && sent.MapsFirst
	return sent.Declared == stored.Declared && (java || sent.Compiled == stored.Compiled)
}

// countedTwoWays reports whether clients find different messages at one index of the text.
func (s *Schema) countedTwoWays() bool {
	return s.Type == "PROTOBUF" && s.messageIndexes().Declared != s.messageIndexes().Compiled
}

// indexAdvice is for the sender of a text that is counted two ways.
const indexAdvice = "clients give a nested message after a map different indexes. Declare the messages that are sent as events at the top level of the file; " +
	"or register a file that has them before the maps, and let confluent-kafka-go use the latest version"

// checkOrder refuses the print of confluent-kafka-go if the subject has the file in another order. That print has
// the maps first, whatever the order by which its sender counts, so either id may make consumers decode another message.
func (c *Catalog) checkOrder(ctx context.Context, p *proposal) error {
	if !p.request.Go || !p.sent.countedTwoWays() {
		return nil
	}
	i := slices.IndexFunc(p.versions, func(e Entry) bool {
		return !e.Deleted && c.sameStructure(ctx, p.sent, e.Schema) && !e.messageIndexes().Entries && !p.decodesWith(e.Schema)
	})
	if i < 0 {
		return nil
	}
	message, err := schematext.BesideMap(ctx, p.source)
	if err != nil {
		return textError(err)
	} else if message == "" {
		return nil
	}
	return invalidSchema("version %d has this schema in another order, and the text does not tell which index the producer writes for %s: %s", p.versions[i].Version, message, indexAdvice)
}

// known returns a stored schema whose id and text a new version with this content can share:
// one of its subject, or one of its context that prints alike and would lose no comment.
func (c *Catalog) known(ctx context.Context, p *proposal, content Content) *Schema {
	for e := range c.twins(ctx, p, p.versions) {
		if sameJSON(e.Metadata, content.Metadata) && sameJSON(e.RuleSet, content.RuleSet) {
			return e.Schema
		}
	}
	alike, _ := peek(c, func(s *state) ([]*Schema, error) {
		return slices.Clone(s.digests[digest(p.textDigest, content.Metadata, content.RuleSet)]), nil
	})
	alike = slices.DeleteFunc(alike, func(s *Schema) bool { return s.Context != p.sent.Context })
	slices.SortFunc(alike, func(a, b *Schema) int { return a.ID - b.ID })
	i := slices.IndexFunc(alike, func(s *Schema) bool { return s.hasText(p.sent.Content) })
	if i < 0 && (content.Type != "PROTOBUF" || !protobuf.HasComments([]byte(content.Text))) {
		i = slices.IndexFunc(alike, p.decodesWith)
	}
	if i < 0 {
		return nil
	}
	return alike[i]
}

// changesNothing reports whether the registry has the proposed schema, and the subject either
// has it too or has no version to compare it with. Such a schema need not be valid.
func (c *Catalog) changesNothing(ctx context.Context, p *proposal) bool {
	history := p.history()
	_, held := c.match(ctx, p, history, true)
	return held || len(history) == 0 && c.known(ctx, p, p.content) != nil
}

// Miscounted lists the live Protobuf versions of earlier releases and of imports in which a map precedes
// a nested message. Their text may be a reprint, in which Java consumers may find another message
// than the producer wrote. Such a producer no longer gets this id.
func (c *Catalog) Miscounted() []Entry {
	entries, _ := peek(c, func(s *state) (entries []Entry, _ error) {
		for key, holders := range s.holders {
			if schema := s.schemas[key]; schema.Type == "PROTOBUF" && !schema.asSent && strings.Contains(schema.Text, "map") {
				entries = append(entries, s.entries(holders, Live)...)
			}
		}
		return entries, nil
	})
	slices.SortFunc(entries, compareEntries)
	return filter(entries, Entry.countedTwoWays)
}
