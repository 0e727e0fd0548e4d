package ui

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"slices"
	"strings"

	"github.com/evctl/evctl/registry/server/internal/catalog"
)

// maxReferenceValues bounds the memory of decoding. The catalog allows fewer references.
const maxReferenceValues = 20_000

type schemaCheck struct {
	Subject, Type, Text, References string // the form's fields
	Result                          *checkResult
}

// A checkResult is what a registration would answer.
type checkResult struct {
	Existing *catalog.Entry // the version that holds the schema already
	Refusal  *catalog.Error
	Level    string
	First    bool // the subject has no live version
}

func (s *site) check(r *http.Request, v *view) error {
	ctx := r.Context()
	c := &schemaCheck{Subject: r.Form.Get("subject"), Type: r.Form.Get("type"), Text: pasted(r, "schema"), References: pasted(r, "references")}
	v.Data = c
	if r.Method != http.MethodPost {
		return s.prefill(r, v, c)
	}
	request := catalog.Request{Content: catalog.Content{Type: c.Type, Text: c.Text}}
	if c.Subject == "" || strings.TrimSpace(c.Text) == "" {
		return catalog.Errorf(http.StatusUnprocessableEntity, "Enter a subject and a schema.")
	}
	if strings.Count(c.References, ",") > maxReferenceValues {
		return catalog.Errorf(http.StatusUnprocessableEntity, "The references are over the limit of %d members and items.", maxReferenceValues)
	}
	if strings.TrimSpace(c.References) != "" && json.Unmarshal([]byte(c.References), &request.References) != nil {
		return catalog.Errorf(http.StatusUnprocessableEntity, "The references must be a JSON array of objects with name, subject and version.")
	}
	subject, err := s.resolve(ctx, c.Subject)
	if err != nil {
		return err
	}
	v.Subject = subject
	c.Result, err = s.trial(ctx, subject, request)
	return err
}

// prefill starts the form from a version of the subject, if it has one.
func (s *site) prefill(r *http.Request, v *view, c *schemaCheck) error {
	if c.Subject == "" {
		return nil
	}
	versions, err := s.named(r.Context(), c.Subject)
	if isNotFound(err) {
		return nil
	} else if err != nil {
		return err
	}
	i, err := pick(versions, r.Form.Get("version"))
	if err != nil {
		return err
	}
	e := versions[i]
	if err := s.catalog.Reserve(r.Context(), len(e.Text)); err != nil {
		return err
	}
	v.Subject, c.Type, c.Text = e.Subject, e.Type, pretty(e.Content)
	refs := slices.DeleteFunc(slices.Clone(e.References), func(ref catalog.Reference) bool { return !readable(r.Context(), target(e.Subject, ref)) })
	if len(refs) == 0 {
		return nil
	}
	encoded, err := json.Marshal(refs)
	c.References = string(encoded)
	return err
}

func (s *site) trial(ctx context.Context, subject string, request catalog.Request) (*checkResult, error) {
	versions, err := s.history(ctx, subject)
	if err != nil && !isNotFound(err) {
		return nil, err
	}
	if err := s.checkReferences(ctx, append(slices.Clip(versions), catalog.Entry{Subject: subject, Schema: &catalog.Schema{Content: request.Content}})...); err != nil {
		return nil, err
	}
	result := &checkResult{First: len(versions) == 0 || versions[latest(versions)].Deleted}
	config, err := s.catalog.Config(ctx, subject, true)
	if err != nil {
		return nil, err
	}
	result.Level = levelText(config)
	result.Existing, err = s.catalog.Try(ctx, subject, request)
	if e, ok := errors.AsType[*catalog.Error](err); ok && e.Status < http.StatusTooManyRequests {
		result.Refusal, err = e, nil
	}
	if err != nil {
		return nil, err
	}
	return result, nil
}
