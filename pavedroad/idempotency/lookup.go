package idempotency

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"path"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/driver"
)

// $2 limits the list, which a client could make as long as the service has paths.
const selectOperations = `SELECT endpoint, ` + currentStatus + `, created_at, coalesce(response_code, 0), coalesce(response_headers, ''), response_body
	FROM ` + recordsOfKey + ` ORDER BY created_at, endpoint LIMIT $2`

const maxOperations = 100

type operationView struct {
	Operation string        `json:"operation"`
	Status    string        `json:"status"`
	CreatedAt time.Time     `json:"created_at"`
	Response  *responseView `json:"response,omitempty"`
}

type responseView struct {
	Status   int             `json:"status"`
	Location string          `json:"location,omitempty"`
	Body     json.RawMessage `json:"body,omitempty"`
}

// Lookup returns the handler for GET /operations/{key}, which tells a client what became of a key
// of its tenant. The key is the last segment of the path. The answer holds the stored responses,
// so put Lookup behind an authorization that may read them all.
//
// The answer lists each operation of the key with its status (in_progress, completed or expired), and
// with the stored status code, Location and JSON body. 404 means that nothing is committed. A request
// may still be running, so the client must keep its key.
func (m *Middleware[Tx]) Lookup() http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Cache-Control", "no-store")
		m.lookup(r).send(w)
	})
}

func (m *Middleware[Tx]) lookup(r *http.Request) *response {
	tenant := m.options.Tenant(r)
	if refusal := checkTenant(tenant); refusal != nil {
		return refusal
	}
	segment, _ := url.PathUnescape(path.Base(r.URL.EscapedPath())) // EscapedPath is valid
	key, err := parseKey([]string{segment})
	if err != nil {
		return malformed(err)
	}
	found, err := m.operations(r.Context(), tenant, key)
	switch minted, dated := keyTime(key); {
	case err != nil:
		(&operation[Tx]{m: m, scope: scope{tenant: tenant, key: key}}).log("a key cannot be looked up", err)
		return storeUnavailable()
	case len(found) == 0 && dated && time.Since(minted) > m.ttl(tenant):
		return problem(http.StatusUnprocessableEntity, codeExpired, "The key has expired, so whether it was used is no longer known.")
	case len(found) == 0:
		return problem(http.StatusNotFound, "operation_not_found", "Nothing is committed under the key. A request may still be running, so retry it with the same key.")
	}
	body, _ := json.Marshal(map[string]any{"key": key, "operations": found}) // cannot fail: each body is valid
	return &response{http.StatusOK, http.Header{"Content-Type": {"application/json"}}, append(body, '\n')}
}

func (m *Middleware[Tx]) operations(ctx context.Context, tenant, key string) (found []operationView, err error) {
	ctx, cancel := context.WithTimeout(ctx, storeTimeout)
	defer cancel()
	if applied, err := m.upgrade.Applied(ctx, m.db.Pool()); !applied {
		return nil, errors.Join(errors.New("it needs migration "+m.upgrade.Name), err)
	}
	err = m.db.Pool().Query(ctx, func(row driver.Row) error {
		var view operationView
		var stored response
		var header string
		if err := row.Scan(&view.Operation, &view.Status, &view.CreatedAt, &stored.status, &header, &stored.body); err != nil {
			return err
		}
		fields, err := url.ParseQuery(header)
		if stored.header = http.Header(fields); view.Status == statusCompleted {
			view.Response = &responseView{Status: stored.status, Location: stored.header.Get("Location")}
			if body := stored.readableBy(&http.Request{}).body; json.Valid(body) {
				view.Response.Body = body
			}
		}
		view.CreatedAt = view.CreatedAt.UTC()
		found = append(found, view)
		return err
	}, selectOperations, tenant, maxOperations, key)
	return found, err
}
