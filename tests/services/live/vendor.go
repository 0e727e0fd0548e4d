package live

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"sync"
)

// A Charge is one payment that the vendor has taken.
type Charge struct {
	ID      string
	OrderID string `json:"order_id"`
	Amount  int64  `json:"amount_minor"`
	Card    string `json:"card"`
	Calls   int    // requests with its key
}

const declinedCard = "tok_declined"

// A Vendor is a payment provider that charges once for each Idempotency-Key.
type Vendor struct {
	mu          sync.Mutex
	byKey       map[string]int // index into charges
	charges     []Charge
	afterCharge trap[struct{}]
}

func (v *Vendor) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	key := r.Header.Get("Idempotency-Key")
	var charge Charge
	if err := json.NewDecoder(r.Body).Decode(&charge); err != nil || key == "" || r.Method != http.MethodPost || r.URL.Path != "/charges" {
		http.Error(w, "want POST /charges with an Idempotency-Key", http.StatusBadRequest)
		return
	}
	if charge.Card == declinedCard {
		if !v.afterCharge.pass(struct{}{}) {
			panic(http.ErrAbortHandler)
		}
		w.WriteHeader(http.StatusPaymentRequired)
		return
	}
	v.mu.Lock()
	i, known := v.byKey[key]
	if !known {
		i = len(v.charges)
		v.byKey[key] = i
		charge.ID = fmt.Sprintf("ch_%d", i+1)
		v.charges = append(v.charges, charge)
	}
	v.charges[i].Calls++
	id := v.charges[i].ID
	v.mu.Unlock()
	if !v.afterCharge.pass(struct{}{}) {
		panic(http.ErrAbortHandler)
	}
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(http.StatusCreated)
	fmt.Fprintf(w, `{"id":%q}`, id)
}

// Charges returns the charges so far.
func (v *Vendor) Charges() []Charge {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.Clone(v.charges)
}
