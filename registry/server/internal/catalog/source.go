package catalog

import (
	"context"
	"errors"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/registry/server/internal/schematext"
)

// Source returns a stored version with its references, as engines and validators take it.
func (c *Catalog) Source(ctx context.Context, e Entry) (*evctl.Schema, error) {
	source, err := c.source(ctx, e.Context, e.Content)
	if err != nil {
		return nil, err
	}
	source.Subject, source.Version = e.Subject, e.Version
	return source, nil
}

// Format returns the text in a format such as "serialized" or "resolved". An unknown
// format gives the stored text.
func (c *Catalog) Format(ctx context.Context, s *Schema, format string) (string, error) {
	if language, _ := schematext.FormatOf(s.Type); !schematext.Renders(language, format) {
		return s.Text, nil
	}
	text, err := s.Memo("\x00"+format, func() ([]byte, error) {
		source, err := c.source(ctx, s.Context, s.Content)
		if err != nil {
			return nil, err
		}
		text, err := schematext.Render(ctx, source, format)
		return []byte(text), textError(err)
	})
	return string(text), err
}

// source joins content with the stored versions that it refers to, soft-deleted ones too.
// All parsing starts here, so it waits for the budget.
func (c *Catalog) source(ctx context.Context, home string, content Content) (*evctl.Schema, error) {
	referred, _ := peek(c, func(s *state) (int, error) { return s.referredBytes(home, content.References, map[*Schema]bool{}), nil })
	if err := c.Reserve(ctx, len(content.Text)+referred); err != nil {
		return nil, err
	}
	source, err := schematext.Resolve(ctx, textSource(home, content), func(_ context.Context, ref schematext.Reference) (schematext.Source, error) {
		return peek(c, func(s *state) (schematext.Source, error) {
			v, err := s.find(Canonical(ref.Subject), ref.Version, WithDeleted)
			if err != nil {
				return schematext.Source{}, noReference(Reference(ref))
			}
			schema := s.schemas[v.idKey()]
			return textSource(schema.Context, schema.Content), nil
		})
	})
	return source, textError(err)
}

// textSource qualifies the references, which are relative to the context home.
func textSource(home string, content Content) schematext.Source {
	format, _ := schematext.FormatOf(content.Type)
	refs := textReferences(content.References)
	for i, ref := range refs {
		refs[i].Subject = within(home, ref.Subject)
	}
	return schematext.Source{Format: format, Text: content.Text, References: refs}
}

func textReferences(refs []Reference) []schematext.Reference {
	converted := make([]schematext.Reference, len(refs))
	for i, ref := range refs {
		converted[i] = schematext.Reference(ref)
	}
	return converted
}

func noReference(ref Reference) error {
	return invalidSchema("No schema reference found for subject \"%s\" and version %d", ref.Subject, ref.Version)
}

func textError(err error) error {
	if errors.Is(err, schematext.ErrInvalid) {
		return invalidSchema("%v", err)
	}
	return failure(err)
}
