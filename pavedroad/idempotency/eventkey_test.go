package idempotency

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/pavedroad/internal/handling"
)

func TestKeyOfAnOldEvent(t *testing.T) {
	old := time.Now().AddDate(0, -1, 0)
	id, other := uuidV7(old, [16]byte{15: 1}), uuidV7(old, [16]byte{15: 2})
	ctx := handling.With(t.Context(), handling.Event{ID: id})
	for key, sent := range map[string]bool{id: true, strings.ToUpper(id) + ":charge": true, other: false} {
		r, _ := http.NewRequestWithContext(ctx, "POST", "http://vendor.test", nil)
		r.Header.Set(keyHeader, key)
		if _, err := (&Transport{Base: &script{lines: []string{"201"}}}).RoundTrip(r); (err == nil) != sent {
			t.Errorf("%s: %v", key, err)
		}
	}
}
