package ui

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/internal/server/access"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// The pages get versions only through this file, which applies the caller's rights.

func readable(ctx context.Context, subject string) bool {
	return access.Allowed(ctx, access.Read, subject)
}

func notFound(subject string) error {
	return catalog.Errorf(catalog.CodeSubjectNotFound, "There is no subject “%s” that you may read.", subject)
}

func isNotFound(err error) bool {
	e, ok := errors.AsType[*catalog.Error](err)
	return ok && e.Status == http.StatusNotFound
}

// resolve follows an alias. The subject need not exist, but both names must be readable.
func (s *site) resolve(ctx context.Context, name string) (string, error) {
	if !readable(ctx, catalog.Canonical(name)) {
		return "", notFound(name)
	}
	subject, err := s.catalog.Resolve(ctx, name)
	if err == nil && !readable(ctx, subject) {
		return "", notFound(name)
	}
	return subject, err
}

// history returns all versions of a subject, soft-deleted ones too. It is never empty.
func (s *site) history(ctx context.Context, subject string) ([]catalog.Entry, error) {
	if !readable(ctx, subject) {
		return nil, notFound(subject)
	}
	versions, err := s.catalog.Versions(ctx, subject, catalog.WithDeleted)
	if isNotFound(err) || err == nil && len(versions) == 0 {
		return nil, notFound(subject)
	}
	return versions, err
}

// named is history for a name that a user typed, which may be an alias.
func (s *site) named(ctx context.Context, name string) ([]catalog.Entry, error) {
	subject, err := s.resolve(ctx, name)
	if err != nil {
		return nil, err
	}
	versions, err := s.history(ctx, subject)
	if isNotFound(err) {
		return nil, notFound(name)
	}
	return versions, err
}

// latest returns the index of the newest live version, or of the newest if all are deleted.
func latest(versions []catalog.Entry) int {
	for i, e := range slices.Backward(versions) {
		if !e.Deleted {
			return i
		}
	}
	return len(versions) - 1
}

// index returns the index of a version; a number below 1 means the latest.
func index(versions []catalog.Entry, number int) (int, error) {
	if number < 1 {
		return latest(versions), nil
	}
	if i := slices.IndexFunc(versions, func(e catalog.Entry) bool { return e.Version == number }); i >= 0 {
		return i, nil
	}
	return 0, catalog.Errorf(catalog.CodeVersionNotFound, "“%s” has no version %d. Its latest is %d.", versions[0].Subject, number, versions[latest(versions)].Version)
}

// pick is index for the text of a form field; empty text means the latest.
func pick(versions []catalog.Entry, text string) (int, error) {
	if strings.TrimSpace(text) == "" {
		return latest(versions), nil
	}
	number, err := catalog.ParseVersion(text)
	if err != nil {
		return 0, catalog.Errorf(catalog.CodeInvalidVersion, "“%s” is not a version. Enter a number from 1, or leave the field empty.", text)
	}
	return index(versions, number)
}

// target returns the qualified subject of a reference, which is relative to its owner's context.
func target(owner string, ref catalog.Reference) string {
	if strings.HasPrefix(ref.Subject, ":.") {
		return catalog.Canonical(ref.Subject)
	}
	context, _ := catalog.Split(owner)
	return catalog.Qualify(context, ref.Subject)
}

// checkReferences fails if a schema refers to an unreadable subject, even indirectly: findings
// and witnesses would reveal that subject's fields.
func (s *site) checkReferences(ctx context.Context, entries ...catalog.Entry) error {
	if access.Everywhere(ctx, access.Read) {
		return nil
	}
	seen := map[evctl.SchemaRef]bool{}
	for queue := slices.Clone(entries); len(queue) > 0; queue = queue[1:] {
		for _, ref := range queue[0].References {
			key := evctl.SchemaRef{Subject: target(queue[0].Subject, ref), Version: ref.Version}
			if seen[key] {
				continue
			}
			seen[key] = true
			e, err := s.catalog.Version(ctx, key.Subject, key.Version, catalog.WithDeleted)
			if !readable(ctx, key.Subject) || err == nil && !readable(ctx, e.Subject) {
				return catalog.Errorf(http.StatusForbidden, "The answer depends on a referenced subject that you may not read.")
			}
			if err == nil {
				queue = append(queue, e)
			} else if !isNotFound(err) { // the catalog reports a missing reference in its own words
				return err
			}
		}
	}
	return nil
}

// schema returns a version with its references, as the tools take it.
func (s *site) schema(ctx context.Context, e catalog.Entry) (*evctl.Schema, error) {
	if err := s.checkReferences(ctx, e); err != nil {
		return nil, err
	}
	shared, err := s.catalog.Source(ctx, e)
	if err != nil {
		return nil, err
	}
	schema := *shared
	schema.SchemaRef, schema.Retired = evctl.SchemaRef{Subject: e.Subject, Version: e.Version}, false
	schema.ID, schema.GUID = uint32(e.ID), e.GUID
	return &schema, nil
}

// A source gives the validator the readable versions of one context.
type source struct {
	site    *site
	context string
}

func (c source) history(ctx context.Context, name string) ([]catalog.Entry, error) {
	return c.site.named(ctx, catalog.Qualify(c.context, name))
}

// schemas names versions as events do, without the context.
func (c source) schemas(ctx context.Context, entries ...catalog.Entry) (all []*evctl.Schema, _ error) {
	for _, e := range entries {
		schema, err := c.site.schema(ctx, e)
		if err != nil {
			return nil, err
		}
		_, schema.Subject = catalog.Split(e.Subject)
		all = append(all, schema)
	}
	return all, nil
}

func (c source) Get(ctx context.Context, ref evctl.SchemaRef) (*evctl.Schema, error) {
	versions, err := c.history(ctx, ref.Subject)
	var i int
	if err == nil {
		i, err = index(versions, ref.Version)
	}
	if isNotFound(err) {
		return nil, evctl.ErrNotFound
	} else if err != nil {
		return nil, err
	}
	one, err := c.schemas(ctx, versions[i])
	if err != nil {
		return nil, err
	}
	return one[0], nil
}

func (c source) Versions(ctx context.Context, subject string) ([]*evctl.Schema, error) {
	versions, err := c.history(ctx, subject)
	if err != nil && !isNotFound(err) {
		return nil, err
	}
	return c.schemas(ctx, versions...)
}

func (c source) byID(ctx context.Context, id uint32) ([]*evctl.Schema, error) {
	uses, err := c.site.catalog.Uses(ctx, int(id), catalog.Qualify(c.context, ""), catalog.WithDeleted)
	if err != nil && !isNotFound(err) {
		return nil, err
	}
	return c.schemas(ctx, slices.DeleteFunc(onlyReadable(ctx, uses), func(e catalog.Entry) bool {
		context, _ := catalog.Split(e.Subject)
		return context != c.context
	})...)
}

func onlyReadable(ctx context.Context, entries []catalog.Entry) []catalog.Entry {
	return slices.DeleteFunc(slices.Clone(entries), func(e catalog.Entry) bool { return !readable(ctx, e.Subject) })
}
