package main

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func TestDeadLetterIsListedAndReplayed(t *testing.T) {
	s, mux := newService(t), http.NewServeMux()
	mountAdmin(mux, inbox.Admin(operators("secret=ann"), s.consumer))
	send := func(method, target, body string, status int, want string) {
		t.Helper()
		r, w := httptest.NewRequest(method, target, strings.NewReader(body)), httptest.NewRecorder()
		r.Header.Set("Authorization", "Bearer secret")
		mux.ServeHTTP(w, r)
		if w.Code != status || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s %s: got %d %s, want %d with %s", method, target, w.Code, w.Body, status, want)
		}
	}
	_, err := s.pool.Exec(t.Context(), `SELECT setval(pg_get_serial_sequence('inbox_dead_letters', 'dead_letter_id'), 310)`)
	check(t, err)
	withoutCurrency := bytes.Replace(entryPosted("1001", 1, "-2500"), []byte(`"currency":"USD",`), nil, 1)
	check(t, s.consumer.Handle(t.Context(), withoutCurrency))
	check(t, s.consumer.Handle(t.Context(), entryPosted("1001", 2, "1500")))

	const list, mode = "/v1/admin/dead-letters?consumer=billing&status=OPEN", `{ "mode": "FIXED_CONSUMER" }`
	send("GET", list, "", 200, `"parked_behind_it":1`)
	send("GET", "/v1/admin/dead-letters/", "", 200, `"dead_letter_id":311`)
	send("POST", "/v1/admin/dead-letters/311/replay", mode, 409, "not_applied")

	withoutValidator := inbox.NewBatch(pavedroad.FromPGX(s.pool), inbox.Options{Name: "billing", TooOld: inbox.StopTooOld}, bill)
	mux = http.NewServeMux()
	mountAdmin(mux, inbox.Admin(operators("secret=ann"), withoutValidator))
	send("POST", "/v1/admin/dead-letters/dl_311/replay", mode, 200, `"result":"applied"`)
	send("GET", list, "", 200, `"items":[]`)
}
