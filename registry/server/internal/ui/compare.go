package ui

import (
	"context"
	"net/http"
	"slices"
	"strconv"

	"github.com/evctl/evctl/internal/server/inspect"
	"github.com/evctl/evctl/registry/server/internal/catalog"
)

type comparison struct {
	Subject, Old, New string // the form's fields
	Result            *inspect.Comparison
	Diff              []diffLine
	ReferencesDiffer  bool
}

// compare compares two versions of a subject, by default the latest with the one before it.
func (s *site) compare(r *http.Request, v *view) error {
	ctx := r.Context()
	c := &comparison{Subject: r.Form.Get("subject"), Old: r.Form.Get("old"), New: r.Form.Get("new")}
	if v.Data = c; c.Subject == "" {
		return nil
	}
	versions, err := s.named(ctx, c.Subject)
	if err != nil {
		return err
	}
	v.Subject = versions[0].Subject
	j, err := pick(versions, c.New)
	if err != nil {
		return err
	}
	i := max(j-1, 0)
	if c.Old != "" {
		if i, err = pick(versions, c.Old); err != nil {
			return err
		}
	}
	old, next := versions[i], versions[j]
	c.Old, c.New = strconv.Itoa(old.Version), strconv.Itoa(next.Version)
	config, err := s.catalog.Config(ctx, next.Subject, true)
	if err != nil {
		return err
	}
	sem := s.Semantics
	sem.Profile = config.Profile
	return s.run(ctx, func(ctx context.Context) error {
		c.Diff, c.ReferencesDiffer = diffLines(pretty(old.Content), pretty(next.Content)), !slices.Equal(old.References, next.References)
		before, err := s.schema(ctx, old)
		if err != nil {
			return err
		}
		after, err := s.schema(ctx, next)
		if err != nil {
			return err
		}
		result, err := s.Tools.Compare(ctx, before, after, sem)
		if err != nil {
			return catalog.Errorf(http.StatusUnprocessableEntity, "The changes cannot be listed: %v.", err)
		}
		c.Result = &result
		return nil
	})
}
