package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/evctl/evctl/pavedroad/idempotency"
)

// maxItems lets a batch finish within one lease, and keeps its stored response small.
const maxItems = 500

// An item is one transfer of a batch, with the idempotency key of that transfer.
type item struct {
	Key      string          `json:"key"`
	Transfer json.RawMessage `json:"transfer"`
}

// An outcome is what the item would have got as a request of its own.
type outcome struct {
	Key        string `json:"key"`
	Status     int    `json:"status"`
	TransferID int64  `json:"transfer_id,omitzero"`
	Code       string `json:"code,omitzero"`
}

// createBatch applies each item in a transaction of its own. The request's idempotency key is the
// batch id. All items share one Call: the items' keys record the progress, whereas a step for each
// item would store all earlier results again.
func (s *service) createBatch(w http.ResponseWriter, r *http.Request) error {
	stallForProbe(r)
	var batch struct {
		Items []item `json:"items"`
	}
	err := json.NewDecoder(r.Body).Decode(&batch)
	if err != nil || !validItems(batch.Items) {
		problem(w, http.StatusBadRequest, "invalid_request", fmt.Sprintf("want 1 to %d items, each with a key and a transfer", maxItems))
		return nil
	}
	outcomes, err := idempotency.Call(traceContext(r), s.keys, "items", func(ctx context.Context, _ string) ([]outcome, error) {
		return s.applyItems(ctx, batch.Items)
	})
	if err != nil {
		return err // the client's retry or the resolver finishes the batch
	}
	respond(w, http.StatusOK, map[string]any{"items": outcomes})
	return nil
}

func validItems(items []item) bool {
	for _, it := range items {
		if !validReference(it.Key) { // the outcome stores the key, also a malformed one
			return false
		}
	}
	return len(items) >= 1 && len(items) <= maxItems
}

// applyItems stops at an unknown outcome, because a later item may need that item's money.
func (s *service) applyItems(ctx context.Context, items []item) ([]outcome, error) {
	ctx = withTenant(ctx, idempotency.Tenant(ctx)) // the resolver's request is not authenticated
	var outcomes []outcome
	for _, it := range items {
		o, err := s.applyItem(ctx, it)
		if err != nil {
			return nil, fmt.Errorf("item %q: %w", it.Key, err)
		}
		outcomes = append(outcomes, o)
	}
	return outcomes, nil
}

// applyItem sends an item through the router, where the middleware replays it if it has run before.
func (s *service) applyItem(ctx context.Context, it item) (outcome, error) {
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, "/v1/transfers", bytes.NewReader(it.Transfer))
	if err != nil {
		return outcome{}, err
	}
	r.Header.Set("Idempotency-Key", it.Key)
	w := &recorder{header: http.Header{}}
	s.routes.ServeHTTP(w, r)

	isUnknown := w.status == http.StatusConflict || w.status >= http.StatusInternalServerError
	if isUnknown {
		return outcome{}, fmt.Errorf("the outcome is unknown after the status %d", w.status)
	}
	var answer struct {
		TransferID int64  `json:"transfer_id"`
		Code       string `json:"code"`
	}
	err = json.Unmarshal(w.body.Bytes(), &answer)
	return outcome{Key: it.Key, Status: w.status, TransferID: answer.TransferID, Code: answer.Code}, err
}
