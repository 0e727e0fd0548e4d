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

// cents reads an amount in whole units, and has no method that writes one.
type cents int

func (c *cents) UnmarshalJSON(text []byte) error {
	err := json.Unmarshal(text, (*int)(c))
	*c *= 100
	return err
}

func wantRestored[Result any](t *testing.T, result Result, want bool) {
	t.Helper()
	if _, err := encodeResult(result); (err == nil) != want {
		t.Errorf("%+v: got the error %v", result, err)
	}
}

func TestAResultMustSurviveJSON(t *testing.T) {
	type dated struct {
		time.Time
		Accepted bool
	}
	type skipped struct {
		Accepted bool `json:"-"`
	}
	wantRestored(t, cents(10), false)
	wantRestored(t, []dated{{time.Now(), true}}, false)
	wantRestored(t, map[string]*skipped{"a": {true}}, false)
	wantRestored(t, struct{ Decline json.RawMessage }{}, false)

	wantRestored[any](t, nil, true)
	wantRestored(t, map[string]sql.NullTime{"a": {Time: time.Now(), Valid: true}}, true)
	wantRestored(t, []*big.Int{nil, big.NewInt(7)}, true)
	wantRestored(t, json.RawMessage(`{ "a": 1 }`), true)
	wantRestored(t, [2]string{"caf\xe9"}, true)
}
