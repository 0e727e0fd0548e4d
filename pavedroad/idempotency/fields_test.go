package idempotency

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

// stored returns a step as it comes back from the database.
func stored[Result any](t *testing.T, result Result) (s step) {
	t.Helper()
	text, err := encodeResult(result)
	must(t, err)
	state, err := json.Marshal(step{Result: text, Omitted: omittedFields(reflect.TypeFor[Result](), text)})
	must(t, err)
	must(t, json.Unmarshal(state, &s))
	return s
}

// asReleased returns a step as release 0.4 stores it.
func asReleased(s step) step { return step{Result: s.Result} }

func wantResumed[Result any](t *testing.T, s step, want Result) {
	t.Helper()
	if got, err := restoreResult[Result](s); err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%s: got %+v and %v, want %+v", s.Result, got, err, want)
	}
}

func wantListed[Result any](t *testing.T, s step, want string) {
	t.Helper()
	if got, err := restoreResult[Result](s); !strings.Contains(fmt.Sprint(err), want) {
		t.Errorf("%s: got %+v and %v, want an error with %q", s.Result, got, err, want)
	}
}

func wantUnchangedResumed[Result any](t *testing.T, results ...Result) {
	t.Helper()
	for _, result := range results {
		wantResumed(t, stored(t, result), result)
		wantResumed(t, asReleased(stored(t, result)), result)
	}
}

func TestAnUnchangedTypeResumes(t *testing.T) {
	type Fee struct {
		Kind string `json:"kind,omitempty"`
		ID   int64  `json:"id,string"`
	}
	type Link struct {
		*Link
		Next *Link `json:",omitempty"`
	}
	type debit struct {
		*Fee
		Kind    []int
		Total   int            `json:"total,omitempty"`
		At      time.Time      `json:",omitzero"`
		Fees    []Fee          `json:",omitempty"`
		ByName  map[string]Fee `json:",omitempty"`
		Skipped int            `json:"-"`
		//lint:ignore SA5008 encoding/json ignores such a name, and so must the library
		Odd int `json:"a\\b"`
	}
	wantUnchangedResumed(t, debit{}, debit{Fee: &Fee{}, Total: 5, Fees: []Fee{{Kind: "a"}, {}}, ByName: map[string]Fee{"a": {}}})
	wantUnchangedResumed(t, Link{Next: &Link{}})
	wantUnchangedResumed(t, nil, &Fee{})
	wantUnchangedResumed(t, []Fee(nil), []Fee{})
	wantUnchangedResumed[any](t, nil)
}

func TestAnAddedFieldNeedsADefault(t *testing.T) {
	type fee struct{ Amount int64 }
	type debit struct{ Fees []fee }
	before := stored(t, debit{[]fee{{1<<53 + 1}}})

	type withTotal struct {
		debit
		Total int
	}
	type withOptionalTotal struct {
		debit
		Total *int `json:"total,omitempty"`
	}
	type withKind struct {
		Fees []struct{ Amount, Kind int64 }
	}
	wantListed[withTotal](t, before, "field Total was added")
	wantListed[withTotal](t, asReleased(before), "field Total was added")
	wantListed[withOptionalTotal](t, before, "field total was added")
	wantListed[withKind](t, before, "field Fees.Kind was added")
	wantListed[debit](t, stored[any](t, nil), "stored as null")
	wantListed[int](t, stored[any](t, nil), "stored as null")

	type declaredFee struct {
		Amount   int64
		Currency string `idempotency:"default=EUR"`
	}
	type declared struct {
		Fees  []declaredFee
		Total int `json:",omitempty" idempotency:"default=100"`
	}
	want := declared{[]declaredFee{{1<<53 + 1, "EUR"}}, 100}
	wantResumed(t, before, want)
	wantResumed(t, asReleased(before), want)
	wantResumed(t, stored(t, declared{}), declared{}) // a zero that was left out is not the default
}

func TestADefaultMustFitItsField(t *testing.T) {
	type debit struct {
		Total int `idempotency:"default=all"`
	}
	if err := checkResultType(reflect.TypeFor[debit]()); !strings.Contains(fmt.Sprint(err), "default of") {
		t.Errorf("got %v", err)
	}
}
