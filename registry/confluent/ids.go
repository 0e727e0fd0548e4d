package confluent

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/twmb/franz-go/pkg/sr"

	"github.com/evctl/evctl"
)

// ByID returns the versions whose id it is, none if the registry does not know it.
// Soft-deleted versions are included. Those of subjects that are not ours are left out.
func (r *Registry) ByID(ctx context.Context, id uint32) ([]*evctl.Schema, error) {
	what := fmt.Sprintf("read the versions of schema id %d", id)
	var named []struct {
		Subject string `json:"subject"`
		Version int    `json:"version"`
	}
	err := r.client.Do(sr.WithParams(ctx, sr.ShowDeleted), http.MethodGet, fmt.Sprintf("/schemas/ids/%d/versions", id), nil, &named)
	if err = r.wrap(ctx, what, err); errors.Is(err, evctl.ErrNotFound) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	var versions []*evctl.Schema
	var first *answer // an id is one text, so one request serves any number of subjects
	for _, n := range named {
		theirs, inContext := r.unqualified(n.Subject)
		ours, ok := r.ours(theirs)
		if !inContext || !ok || checkSubject(theirs) != nil {
			continue
		}
		if first == nil {
			if first, err = r.fetchAny(ctx, theirs, n.Version); err != nil {
				return nil, err
			}
		}
		a := *first
		a.Subject, a.Version = n.Subject, n.Version
		v, err := r.resolve(ctx, ours, &a)
		if errors.Is(err, ErrUnknownFormat) {
			continue
		}
		if err != nil {
			return nil, err
		}
		versions = append(versions, v)
	}
	return versions, nil
}

// ByGUID returns the versions whose GUID it is, none if the registry does not know
// it, or is too old to have any.
func (r *Registry) ByGUID(ctx context.Context, guid string) ([]*evctl.Schema, error) {
	what := "read the ids of schema GUID " + guid
	var ids []struct {
		Context string `json:"context"`
		ID      uint32 `json:"id"`
	}
	err := r.client.Do(ctx, http.MethodGet, "/schemas/guids/"+guid+"/ids", nil, &ids)
	var said *sr.ResponseError
	if errors.As(err, &said) && said.StatusCode == http.StatusNotFound {
		return nil, nil
	}
	if err != nil {
		return nil, r.wrap(ctx, what, err)
	}
	for _, id := range ids {
		if strings.Trim(id.Context, ".") == strings.Trim(r.config.Context, ".") { // each has one
			return r.ByID(ctx, id.ID)
		}
	}
	return nil, nil
}
