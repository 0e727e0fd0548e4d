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
			if first, err = r.fetchWithID(ctx, theirs, n.Version, id); err != nil {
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

// fetchWithID is fetchAny for a version whose id is known. After a permanent delete, the
// version's number may stand for another schema than the one in memory.
func (r *Registry) fetchWithID(ctx context.Context, theirs string, version int, id uint32) (*answer, error) {
	r.mu.Lock()
	for _, deleted := range []bool{false, true} {
		key := cacheKey{theirs, version, deleted}
		if known := r.cache[key]; known != nil && known.ID != id {
			delete(r.cache, key)
		}
	}
	r.mu.Unlock()
	return r.fetchAny(ctx, theirs, version)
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
