package deadletters

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/evctl/evctl/envelope"
	"github.com/evctl/evctl/internal/app/usage"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/quarantine"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestGroups(t *testing.T) {
	for _, test := range []struct {
		a, b string
		same bool
	}{
		{"no rate for 12.50 at 2026-01-02T10:00:00Z", "no rate for -7 at 2026-11-12T23:59:01.5+01:00", true},
		{"event 01920000-0000-7000-8000-00000000000a of ord_7f", "event aaaaaaaa-bbbb-7ccc-8ddd-eeeeeeeeeeee of ord_19", true},
		{`account "alice": alice is closed`, `account "bob": bob is closed`, true},
		{"panic: nil map\ngoroutine 1 [running]", "panic: nil map\nanother stack", true},
		{`violates "positive"`, `violates "small"`, false},
		{"currency is missing", "amount is missing", false},
	} {
		groups := groupsOf([]letter{{AggregateID: "alice", Reason: test.a}, {AggregateID: "bob", Reason: test.b}})
		if len(groups) == 1 != test.same {
			t.Errorf("%q and %q are in %d groups", test.a, test.b, len(groups))
		}
	}
}

func TestWrongAddressesAndCredentials(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/login/":
			http.Redirect(w, r, "/", http.StatusFound)
		case "/other/":
			fmt.Fprint(w, `{"items": []}`)
		default:
			http.Error(w, r.Header.Get("Authorization"), http.StatusUnauthorized)
		}
	}))
	defer server.Close()
	for _, test := range []struct{ address, variable, value, want string }{
		{server.URL, envToken, "secret", "answered 401"},
		{server.URL + "/login", "", "", "answered 302"},
		{server.URL + "/other", "", "", "not an answer of the dead-letter API"},
		{strings.Replace(server.URL, "//", "//me:secret@", 1), "", "", "contains credentials"},
		{server.URL + "?token=secret", "", "", "without a query"},
		{"billing", "", "", "not an http"},
		{server.URL, envToken, "secret\x01", "control character"},
		{server.URL, envHeaders, "A: b\nBearer secret", "line 2"},
		{server.URL, envCA, "secret", envCA},
		{server.URL, envKey, "secret", envKey},
	} {
		c, err := NewClient(test.address, func(name string) string { return map[string]string{test.variable: test.value}[name] })
		if err == nil {
			_, err = c.list(t.Context(), "", "open")
		}
		if !errors.As(err, new(*usage.Error)) || !strings.Contains(err.Error(), test.want) || strings.Contains(err.Error(), "secret") {
			t.Errorf("%+v: got %v", test, err)
		}
	}
}

func TestOperator(t *testing.T) {
	pool, err := pgxpool.New(t.Context(), pgtest.Shared(t).Database(t))
	must(t, err)
	defer pool.Close()
	must(t, pavedroad.Migrate(t.Context(), pavedroad.FromPGX(pool), pavedroad.Inbox))
	var fixed atomic.Bool
	interruptible, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	gone := make(chan struct{})
	consumer := inbox.New(pavedroad.FromPGX(pool), inbox.Options{Name: "billing", Logger: slog.New(slog.DiscardHandler)}, func(ctx context.Context, _ pgx.Tx, e *envelope.Envelope) error {
		switch {
		case e.CorrelationID == "bad" || e.CorrelationID == "bug" && !fixed.Load():
			return inbox.Permanent(fmt.Errorf("%s \x1b[2J in account %s", e.CorrelationID, e.AggregateID))
		case e.AggregateID == "1" && e.AggregateVersion == 1:
			interrupt()
			<-gone
		}
		return ctx.Err()
	})
	for i, e := range []string{"1 1 bug", "1 2 good", "2 1 bug", "3 1 bad", "3 1 good", "4 1 bug", "4 2 bad"} {
		f := strings.Fields(e)
		must(t, consumer.Handle(inbox.WithOrigin(t.Context(), inbox.Origin{Topic: "entries", Partition: 2, Offset: int64(i)}), fmt.Appendf(nil,
			`{"event_id":"01920000-0000-7000-8000-00000000000%d","event_type":"posted","aggregate_type":"account","aggregate_id":%q,"aggregate_version":%s,"correlation_id":%q}`, i+1, f[0], f[1], f[2])))
	}
	must(t, consumer.Handle(t.Context(), []byte("\x1b]0;title\a\xff\x9b\r\n::error::x")))
	admin := inbox.Admin(func(r *http.Request) string { return r.Header.Get("X-User") }, consumer)
	served := make(chan struct{}, 1)
	mux := http.NewServeMux()
	mux.Handle("/ops/", http.StripPrefix("/ops/", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "1/replay" && fixed.Load() {
			io.Copy(io.Discard, r.Body) // the server notices an interrupt only after the body
			context.AfterFunc(r.Context(), func() { close(gone) })
			defer close(served)
		}
		r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "limit=1000", "limit=3", 1)
		admin.ServeHTTP(w, r)
	})))
	server := httptest.NewServer(mux)
	defer server.Close()
	c, err := NewClient(server.URL+"/ops", func(name string) string { return map[string]string{envHeaders: "X-User: ann\r\n"}[name] })
	must(t, err)

	var data, notes strings.Builder
	out := Output{&data, &notes, "text"}
	want := func(err error, texts ...string) {
		t.Helper()
		got := fmt.Sprint(data.String(), notes.String(), err)
		for _, text := range texts {
			if !strings.Contains(got, text) || strings.ContainsAny(got, "\x1b\a\r") || strings.IndexByte(got, 0xff) >= 0 {
				t.Errorf("want %q, and no control character, in:\n%s", text, got)
			}
		}
		data.Reset()
		notes.Reset()
	}
	change := func(ctx context.Context, action, why string, dryRun bool, targets ...string) error {
		clean, err := c.Change(ctx, Change{Selection{Targets: targets}, action, why, dryRun}, out)
		fmt.Fprintln(&notes, "clean:", clean)
		return err
	}
	all, err := c.list(t.Context(), "", "open")
	must(t, err)
	bug := groupsOf(all)[0].Name
	want(c.List(t.Context(), Selection{}, false, out), bug+"  billing   dead       3      2", `bug \x1b[# in account #`)
	want(c.Show(t.Context(), "", "4", out), "topic entries, partition 2, offset 3", "corrected by  01920000-0000-7000-8000-000000000005")
	want(c.Show(t.Context(), "", "8", out), `\x1b]0;title`, "origin        unknown")
	want(change(t.Context(), "replay", "", false, bug), "3 chosen, 3 failed", "clean: false")
	want(change(t.Context(), "discard", "", true, bug, "1"), "3 chosen", "would discard", "in account 4")
	want(change(t.Context(), "force", "", true, "8"), "1 would be refused")
	want(change(t.Context(), "discard", " ", false, bug), "needs a reason")
	want(change(t.Context(), "discard", "x", false, bug, "99"), "no dead letter 99")

	fixed.Store(true)
	want(change(interruptible, "replay", "", false, bug), "stopped at dead letter 1, after 0 of 3")
	<-served
	want(change(t.Context(), "replay", "", false, bug), "2 chosen, 0 failed", "waits for dead letter 7 (dead)", "clean: false")
	want(change(t.Context(), "replay", "", false, bug), "no dead letter is in the group")

	const why = "the sign: \"-\" ##[x]\n\x1b"
	err = change(t.Context(), "discard", why, false, "4", "7", "8")
	entries := data.String()
	want(err, "by ann", "no quarantine entry", "clean: true")
	list, err := quarantine.Parse("list", []byte(entries))
	must(t, err)
	if got := list.Entries(); len(got) != 2 || got[0].Reason != why || !strings.HasSuffix(got[0].ReplacedBy, "5") || got[1].ReplacedBy != "" {
		t.Errorf("got the entries %+v", got)
	}
	want(change(t.Context(), "discard", "again", false, "4"), "already discarded", "by ann: the sign")
	want(change(t.Context(), "replay", "", false, "4"), "ann has discarded", "clean: false")
	want(c.List(t.Context(), Selection{}, true, Output{&data, &notes, "quarantine"}), entries, "no quarantine entry for billing 8, (no aggregate)")
	want(c.List(t.Context(), Selection{}, false, Output{&data, &notes, "json"}), `{"groups":[]}`)

	for i, e := range []string{"bad", "good", "good"} {
		must(t, consumer.Handle(t.Context(), fmt.Appendf(nil,
			`{"event_id":"01920000-0000-7000-8000-00000000001%d","event_type":"posted","aggregate_type":"account","aggregate_id":"5","aggregate_version":%[1]d,"correlation_id":%q}`, i+1, e)))
	}
	want(change(t.Context(), "discard", "both", false, "9", "10"), "2 chosen, 0 failed", "force that event", "waits for dead letter 11 (gap)")

	for _, e := range []string{"1 bad", "1 copy", "2 good", "3 good"} {
		must(t, consumer.Handle(t.Context(), fmt.Appendf(nil,
			`{"event_id":"01920000-0000-7000-8000-00000000002%s","event_type":"posted","aggregate_type":"account","aggregate_id":"6","aggregate_version":%[1]s,"correlation_id":%q}`, e[:1], e[2:])))
	}
	want(change(t.Context(), "discard", "", true, "13"), "dead letter 12 (dead) is the same event in other bytes")
	err = change(t.Context(), "discard", "copies", false, "12", "13", "14")
	entries = data.String()
	want(err, "3 chosen, 0 failed", "dead letter 12 (dead) is the same event in other bytes")
	must(t, c.List(t.Context(), Selection{Targets: []string{"12", "13", "14"}}, true, Output{&data, &notes, "quarantine"}))
	if strings.Count(entries, "event_id") != 2 || len(data.String()) != len(entries) || notes.Len() > 0 {
		t.Errorf("want the entries of two events, got:\n%s\nand then:\n%s%s", entries, &data, &notes)
	}
}

func TestAppliedMeanwhile(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet {
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprint(w, `{"dead_letter_id": 1, "consumer": "billing", "status": "retrying"}`)
			return
		}
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"status": 404, "code": "not_found", "detail": "the event is applied"}`)
	}))
	defer server.Close()
	c, err := NewClient(server.URL, func(string) string { return "" })
	must(t, err)
	for action, want := range map[string]bool{"replay": true, "discard": false} {
		var out strings.Builder
		clean, err := c.Change(t.Context(), Change{Selection{Targets: []string{"1"}}, action, "a bug", false}, Output{&out, &out, "text"})
		if err != nil || clean != want || !strings.Contains(out.String(), "applied or quarantined meanwhile") {
			t.Errorf("%s: got %t, %v, %s", action, clean, err, &out)
		}
	}
}

func TestRefusalOfALaterRelease(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusConflict)
		fmt.Fprint(w, `{"status": 409, "code": "on_hold", "detail": "an audit needs it"}`)
	}))
	defer server.Close()
	c, err := NewClient(server.URL, func(string) string { return "" })
	must(t, err)
	if got, err := c.apply(t.Context(), Change{Action: "discard"}, letter{ID: 1}); err != nil || got.Result != "failed" || got.Detail != "an audit needs it" {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestPlanOfACorrectedEvent(t *testing.T) {
	if got := plan("force", letter{Status: "stale", CorrectedBy: "x"}); got.Result != "failed" {
		t.Errorf("got %+v", got)
	}
}
