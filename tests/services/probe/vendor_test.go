package probe

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"net/http"
)

func (s *server) vendorKey(id scope, rec *record) string {
	switch s.defect {
	case noVendorKey:
		return ""
	case randomVendorKey:
		return rand.Text()
	case constantVendorKey:
		return "payment-service-charge"
	case releaseAfterEffect:
		return rec.resource // lost with the record
	}
	return fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, id, "charge")))[:32]
}

// charge calls the vendor once. It returns nil if the vendor confirmed the charge, and else the answer for the client.
func charge(ctx context.Context, vendor, key string, in input) *response {
	unknown := problem(http.StatusServiceUnavailable, "idempotency_outcome_unknown")
	body, _ := json.Marshal(in)
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, vendor+"/charges", bytes.NewReader(body))
	if err != nil {
		return unknown
	}
	req.Header.Set("Content-Type", "application/json")
	if key != "" {
		req.Header.Set("Idempotency-Key", key)
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(req)
	if err != nil {
		return unknown
	}
	resp.Body.Close()
	switch {
	case resp.StatusCode/100 == 2:
		return nil
	case resp.StatusCode == http.StatusPaymentRequired:
		return problem(http.StatusPaymentRequired, "card_declined")
	}
	return unknown
}
