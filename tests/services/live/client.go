package live

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"github.com/evctl/evctl/internal/sleep"
	"github.com/evctl/evctl/pavedroad/idempotency"
)

const (
	accounts = 12 // few, so that transfers compete for locks; the first is the SYSTEM account

	// outcomeLimit bounds the repeats of one operation.
	outcomeLimit = 2 * time.Minute
)

// A Client calls orders and ledger, and records what they have acknowledged. It is safe for concurrent use.
type Client struct {
	system   *System
	http     http.Client
	accounts []int64

	references, answered, refused, unknown, replayed atomic.Int64

	mu           sync.Mutex
	acknowledged map[string][]fact // by kind of effect
}

// NewClient opens the accounts that the client's transfers use. Use one client for a system.
func (s *System) NewClient(ctx context.Context) (*Client, error) {
	c := &Client{system: s, acknowledged: map[string][]fact{}}
	c.http.Transport = &idempotency.Transport{Base: trappedTransport{&http.Transport{MaxIdleConnsPerHost: clients}, &s.beforeResponse}}
	for kind := "SYSTEM"; len(c.accounts) < accounts; kind = "USER" {
		reference := c.reference()
		a, err := c.post(ctx, s.Ledger, "/accounts", map[string]any{"kind": kind, "currency": "EUR", "reference": reference}, "")
		if err != nil {
			return nil, err
		}
		c.record("account", reference, a.AccountID)
		c.accounts = append(c.accounts, a.AccountID)
	}
	return c, nil
}

// A trappedTransport passes each 201 through a trap, which is given the service's address.
type trappedTransport struct {
	base http.RoundTripper
	trap *trap[string]
}

func (t trappedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	response, err := t.base.RoundTrip(r)
	if err == nil && response.StatusCode == http.StatusCreated && !t.trap.pass(r.URL.Host) {
		response.Body.Close()
		return nil, io.ErrUnexpectedEOF
	}
	return response, err
}

// Random places an order and mostly pays it, or makes a transfer. Some cards and transfers are refused.
// With busyAccount, the SYSTEM account pays half of all transfers.
func (c *Client) Random(ctx context.Context, random *rand.Rand, busyAccount bool) error {
	amount := 1 + random.Int64N(5000)
	if random.IntN(2) == 0 {
		favour := 4 // extra chances of the SYSTEM account, which funds the others
		if busyAccount {
			favour = accounts - 2
		}
		from := max(0, random.IntN(accounts+favour)-favour)
		return c.Transfer(ctx, from, (from+1+random.IntN(accounts-1))%accounts, amount)
	}
	sku := "mug"
	if random.IntN(100) == 0 {
		sku = poisonSKU
	}
	order, err := c.place(ctx, sku, amount)
	if err == nil && random.IntN(3) == 0 {
		err = c.Pay(ctx, order, declinedCard)
	}
	if err == nil && random.IntN(10) > 0 {
		err = c.Pay(ctx, order, "tok_visa")
	}
	return err
}

// Place places an order and returns its id.
func (c *Client) Place(ctx context.Context, amount int64) (string, error) {
	return c.place(ctx, "mug", amount)
}

func (c *Client) place(ctx context.Context, sku string, amount int64) (string, error) {
	reference := c.reference()
	a, err := c.post(ctx, c.system.Orders, "/orders", map[string]any{"reference": reference, "sku": sku, "quantity": 1 + amount%3, "amount_minor": amount, "currency": "EUR"}, "")
	if err == nil {
		c.record("order", reference, a.OrderID, amount)
	}
	return a.OrderID, err
}

// Pay pays an order. A declined card is no error.
func (c *Client) Pay(ctx context.Context, order, card string) error {
	a, err := c.post(ctx, c.system.Orders, "/orders/"+order+"/payment", map[string]any{"card": card}, "card_declined")
	if err == nil && a.Code == "" {
		c.record("payment", order, a.ChargeID)
	} else if err == nil {
		c.record("decline", order, "refund")
	}
	return err
}

// Transfer moves money between two of the client's accounts, of which 0 has no limit. Insufficient funds are no error.
func (c *Client) Transfer(ctx context.Context, from, to int, amount int64) error {
	reference := c.reference()
	a, err := c.post(ctx, c.system.Ledger, "/transfers", map[string]any{"from_account_id": c.accounts[from], "to_account_id": c.accounts[to],
		"amount_minor": amount, "currency": "EUR", "reference": reference}, "insufficient_funds")
	if err == nil && a.Code == "" {
		c.record("transfer", reference, a.TransferID, c.accounts[from], c.accounts[to], amount)
	}
	return err
}

// reference names one operation. The services accept a reference twice, so a double effect shows as two rows.
func (c *Client) reference() string { return fmt.Sprintf("ref-%d", c.references.Add(1)) }

func (c *Client) record(kind, key string, values ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.acknowledged[kind] = append(c.acknowledged[kind], newFact(key, values...))
}

// An answer has the fields of any response.
type answer struct {
	OrderID    string `json:"order_id"`
	ChargeID   string `json:"charge_id"`
	AccountID  int64  `json:"account_id"`
	TransferID int64  `json:"transfer_id"`
	Code       string `json:"code"`
}

// post repeats a request with its key until the outcome is known. Any outcome but 201 and
// the given refusal is an error.
func (c *Client) post(ctx context.Context, service *Process, path string, fields map[string]any, refusal string) (a answer, err error) {
	ctx, cancel := context.WithTimeout(ctx, outcomeLimit)
	defer cancel()
	body, err := json.Marshal(fields)
	if err != nil {
		return a, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+service.Addr+path, nil)
	if err != nil {
		return a, err
	}
	request.Header.Set("Authorization", "Bearer "+token)
	request.Header.Set("Content-Type", "application/json")
	for {
		request.Body = io.NopCloser(bytes.NewReader(body))
		response, err := c.http.Do(request)
		if unknown, ok := errors.AsType[*idempotency.UnknownOutcomeError](err); ok && ctx.Err() == nil {
			c.unknown.Add(1)
			request.Header.Set("Idempotency-Key", unknown.Key)
			sleep.For(ctx, 200*time.Millisecond)
			continue
		} else if err != nil {
			return a, err
		}
		return c.read(response, refusal)
	}
}

func (c *Client) read(response *http.Response, refusal string) (a answer, err error) {
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil {
		err = json.Unmarshal(body, &a)
	}
	switch {
	case err == nil && refusal != "" && a.Code == refusal:
		c.refused.Add(1)
	case err != nil || response.StatusCode != http.StatusCreated:
		return a, errors.Join(fmt.Errorf("POST %s: %s: %s", response.Request.URL.Path, response.Status, body), err)
	}
	c.answered.Add(1)
	if response.Header.Get("Idempotent-Replayed") == "true" {
		c.replayed.Add(1)
	}
	return a, nil
}
