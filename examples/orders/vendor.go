package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"
)

// A vendor is the base URL of the payment provider.
type vendor string

// A charge is a definite answer of the vendor.
type charge struct {
	ID       string `json:"id"`
	Declined bool   `json:"declined"`
}

// charge makes one attempt: only the client that created the request's key retries.
// An error leaves the outcome unknown.
func (v vendor) charge(ctx context.Context, key string, o order, card string) (charge, error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	body, err := json.Marshal(map[string]any{"order_id": o.ID, "amount_minor": o.AmountMinor, "currency": o.Currency, "card": card})
	if err != nil {
		return charge{}, err
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, string(v)+"/charges", bytes.NewReader(body))
	if err != nil {
		return charge{}, err
	}
	req.Header.Set("Content-Type", "application/json")
	req.Header.Set("Idempotency-Key", key)
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return charge{}, err
	}
	defer resp.Body.Close()

	if resp.StatusCode == http.StatusPaymentRequired {
		return charge{Declined: true}, nil
	}
	var created struct{ ID string }
	if resp.StatusCode/100 != 2 || json.NewDecoder(resp.Body).Decode(&created) != nil || created.ID == "" {
		return charge{}, fmt.Errorf("the vendor answered %s without a charge", resp.Status)
	}
	return charge{ID: created.ID}, nil
}
