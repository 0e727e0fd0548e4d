package idempotency

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"math/big"
	"net/netip"
	"reflect"
	"strings"
	"testing"
	"time"
)

type hidden struct{ accepted bool }

func TestResultTypes(t *testing.T) {
	type tree struct{ Children []*tree }
	type ignored struct {
		Cause error `json:"-"`
	}
	for want, results := range map[string][]any{
		"<nil>":          {1, struct{}{}, time.Time{}, new(big.Int), netip.Addr{}, sql.NullTime{}, json.RawMessage{}, struct{ tree }{tree{}}, ignored{}},
		"export":         {hidden{}, map[string][]*hidden{}, struct{ hidden }{hidden{}}, struct{ *tree }{nil}},
		"cannot restore": {struct{ Decline error }{}, struct{ Undo func() }{}, map[string]any{}},
	} {
		for _, result := range results {
			if err := checkResultType(reflect.TypeOf(result)); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("%T: got %v, want %s", result, err, want)
			}
		}
	}
	if _, err := encodeResult[any](hidden{accepted: true}); err == nil {
		t.Error("the type any hides a result from the check")
	}
}
