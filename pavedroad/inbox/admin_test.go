package inbox_test

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/pavedroad"
	"github.com/evctl/evctl/pavedroad/inbox"
)

type adminAnswer struct {
	adminLetter
	Code, Result, Next string
	Items, Copies      []adminLetter
	Letter             adminLetter `json:"dead_letter"`
	HeldUpBy           adminLetter `json:"held_up_by"`
}

type adminLetter struct {
	ID          int64  `json:"dead_letter_id"`
	CorrectedBy string `json:"corrected_by"`
	Consumer    string
	Record      []byte
	Discard     struct {
		By, Why              string
		Quarantine, Recorded bool
	}
}

// admin returns a function that sends a request such as "GET /1", with a body after a space.
func (f *fixture) admin(consumers ...consumer) func(line string, header ...string) adminAnswer {
	var list []inbox.Administered
	for _, c := range consumers {
		list = append(list, c.(inbox.Administered))
	}
	h := inbox.Admin(func(r *http.Request) string { return r.Header.Get("User") }, list...)
	return func(line string, header ...string) (a adminAnswer) {
		method, rest, _ := strings.Cut(line, " ")
		path, body, _ := strings.Cut(rest, " ")
		r, w := httptest.NewRequest(method, "/any/7/prefix"+path, strings.NewReader(body)), httptest.NewRecorder()
		if r.Header.Set("User", "ann"); len(header) == 2 {
			r.Header.Set(header[0], header[1])
		}
		if h.ServeHTTP(w, r); json.Unmarshal(w.Body.Bytes(), &a) != nil || (a.Code == "") != (w.Code == http.StatusOK) {
			f.Errorf("%s: %d %s", line, w.Code, w.Body)
		}
		return a
	}
}

const why = ` {"why": "a bug"}`

func TestAdmin(t *testing.T) {
	server := pgtest.Shared(t)
	for i, test := range []func(*fixture){testAdminRequests, testAdminChanges, testAdminPages, testTwoOperators, testAdminUnmigrated,
		testAdminOtherDiscards, testAdminCopies, testLateDiscard, testStoredDiscard, testForceCorrected, testAppendOnlyAudit, testAdminSchemas} {
		t.Run(fmt.Sprint(i), func(t *testing.T) { test(newFixture(t, server, i%2 == 0, "road")) })
	}
}

func testAdminRequests(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!permanent")
	do := f.admin(c)
	for _, test := range []struct {
		line, code string
		header     []string
	}{
		{"GET /", "", nil}, {"GET /dead-letters?status=OPEN&consumer=test", "", []string{"Sec-Fetch-Site", "same-origin"}},
		{"GET /1", "unauthenticated", []string{"User", ""}},
		{"GET /1", "cross_site", []string{"Sec-Fetch-Site", "cross-site"}},
		{"POST /1/discard" + why, "cross_site", []string{"Sec-Fetch-Site", "same-site"}},
		{"POST /1/discard" + why, "cross_site", []string{"Origin", "https://other.example"}},
		{"GET /1/discard", "method_not_allowed", nil}, {"DELETE /1", "method_not_allowed", nil},
		{"GET /x", "no_route", nil}, {"POST //replay", "no_route", nil}, {"GET /2", "not_found", nil}, {"POST /2/replay", "not_found", nil},
		{"GET /?consumer=x", "invalid_request", nil}, {"GET /?status=x", "invalid_request", nil},
		{"GET /?limit=0", "invalid_request", nil}, {"GET /?after=1:x", "invalid_request", nil},
		{"POST /1/discard", "invalid_request", nil}, {`POST /1/discard {"why": " "}`, "invalid_request", nil},
		{"POST /1/replay", "not_applied", nil}, {"POST /1/force", "not_applied", nil},
	} {
		if got := do(test.line, test.header...).Code; got != test.code {
			f.Errorf("%s %s: got %q, want %q", test.line, test.header, got, test.code)
		}
	}
	if got := do("GET /1").Record; string(got) != string(event("a1!permanent")) {
		f.Errorf("got the record %s", got)
	}
	f.want(c, "", "a1:dead")
}

func testAdminChanges(f *fixture) {
	c := f.connect(inbox.Options{})
	do := f.admin(f.connect(inbox.Options{Types: []string{"order.noted"}}), c)
	for _, test := range []struct{ delivered, action, want, applied, left string }{
		{"a1!permanent a2", "discard", "discarded quarantine", "a2", ""},
		{"a1!permanent a2 a1'", "discard", "discarded quarantine corrected", "a1' a2", ""},
		{"a1!permanent a2!panic", "discard", "discarded quarantine held up", "", "a2:dead"},
		{"a1 a1'", "discard", "discarded", "a1", ""},
		{"a1 a1@2", "discard", "discarded", "a1 a1@2", ""},
		{"a1 a1@2", "replay", "not_applied", "a1 a1@2", "a1:forked"},
		{"a1!permanent a2", "replay", "applied", "a1 a2", ""},
		{"a1!permanent a3", "replay", "applied held up", "a1", "a3:gap"},
		{"a2 a3", "replay", "not_applied", "", "a2:gap a3:parked"},
		{"a2 a3", "force", "applied", "a2 a3", ""},
	} {
		f.reset()
		f.deliver(c, test.delivered)
		f.fixed.Store(test.action == "replay")
		id := f.letters(c)[0].ID
		a := do(fmt.Sprintf("POST /%d/%s%s", id, test.action, why))
		got := a.Code + a.Result + map[bool]string{true: " quarantine"}[a.Letter.Discard.Quarantine] +
			map[bool]string{true: " corrected"}[a.Letter.CorrectedBy != ""] + map[bool]string{true: " held up"}[a.HeldUpBy.ID != 0]
		if f.want(c, test.applied, test.left); got != test.want {
			f.Errorf("%s of %s: got %q, want %q", test.action, test.delivered, got, test.want)
		}
		f.exec(`DELETE FROM inbox_dead_letters`) // as the retention does
		if d := do(fmt.Sprint("GET /", id)).Discard; (d.By == "ann" && d.Why == "a bug") != (test.action == "discard") {
			f.Errorf("%s of %s has left the record %+v", test.action, test.delivered, d)
		}
	}
	f.reset()
	f.deliver(f.connect(inbox.Options{ApplyCorrections: true}), "a1!permanent a1'")
	if a := do(fmt.Sprintf("POST /%d/discard%s", f.letters(c)[0].ID, why)); !a.Letter.Discard.Quarantine || a.Letter.CorrectedBy == "" {
		f.Errorf("an event whose correction is applied needs an entry with replaced_by: %+v", a)
	}
	f.deliver(c, "b1")
	f.must(c.Handle(f.Context(), as("c1", "b1")))
	if a := do(fmt.Sprintf("POST /%d/discard%s", f.letters(c)[0].ID, why)); a.Result != "discarded" || a.Letter.Discard.Quarantine {
		f.Errorf("the id of an applied event is not for the quarantine list: %+v", a)
	}
}

func testAdminPages(f *fixture) {
	x, y := f.connect(inbox.Options{Name: "x:1"}), f.connect(inbox.Options{Name: "y"})
	f.deliver(y, "a2 b2 c2")
	f.deliver(x, "a2 a3 c2")
	do := f.admin(y, x)
	if got := do("POST /1/force").Code; got != "consumer_required" {
		f.Errorf("without a consumer: %s", got)
	}
	do("POST /2/discard?consumer=y" + why)
	for query, want := range map[string]string{"limit=2": "45613", "limit=3": "45613", "limit=1&status=gap": "4613", "consumer=y": "13", "status=discarded": "2"} {
		var got string
		for after, more := "", true; more; more = after != "" {
			a := do("GET /?" + query + "&after=" + after)
			for _, l := range a.Items {
				got += fmt.Sprint(l.ID)
			}
			after = a.Next
		}
		if got != want {
			f.Errorf("%s: got the ids %s, want %s", query, got, want)
		}
	}
}

// Of a replay and two discards at once, one succeeds, and no answer claims what another has done.
func testTwoOperators(f *fixture) {
	c := f.connect(inbox.Options{})
	do := f.admin(c)
	for range 10 {
		f.reset()
		f.deliver(c, "a1!permanent a2")
		f.fixed.Store(true)
		id := f.letters(c)[0].ID
		var operators sync.WaitGroup
		var results [3]string
		for i, action := range []string{"replay", "discard", "discard"} {
			operators.Go(func() { results[i] = do(fmt.Sprintf("POST /%d/%s%s", id, action, why)).Result })
		}
		operators.Wait()
		applied, ok := map[[3]string]string{{"applied"}: "a1 a2", {"", "discarded", "already_discarded"}: "a2", {"", "already_discarded", "discarded"}: "a2"}[results]
		if f.want(c, applied, ""); !ok {
			f.Errorf("got %q", results)
		}
	}
}

func testAdminUnmigrated(f *fixture) {
	f.exec(without0003 + without0002)
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!permanent a2")
	do := f.admin(c)
	if a := do("POST /1/discard" + why); a.Result != "discarded" || a.Letter.Discard.Recorded || do("GET /?status=discarded").Code != "failed" {
		f.Errorf("got %+v", a)
	}
	a := do("POST /1/discard" + why)
	if d := a.Letter.Discard; a.Result != "already_discarded" || d.By != "ann" || d.Why != "a bug" || !d.Quarantine || do("POST /1/replay").Code != "discarded" {
		f.Errorf("after the discard: got %+v", a)
	}
	f.want(c, "a2", "")
}

// An older release leaves only the row of a discard. A force leaves such a row too.
func testAdminOtherDiscards(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1!permanent b1")
	f.must(c.Handle(f.Context(), as("c1", "b1")))
	f.exec(`UPDATE inbox_dead_letters SET status = 'discarded', reason = 'discarded with status dead' WHERE dead_letter_id = 1`)
	do := f.admin(c)
	got := fmt.Sprintln(do("POST /1/replay").Code, do("POST /2/force").Result, do("GET /2").Code, len(do("GET /?status=discarded").Items))
	if got != "discarded applied not_found 1\n" {
		f.Errorf("got %s", got)
	}
}

func testAdminCopies(f *fixture) {
	for _, test := range []struct {
		delivered     string
		corrects      bool
		named, copies int // the index of the letter to discard, and how many go with it
		applied, left string
	}{
		{"a1!permanent a1!copy a1!other a2", false, 0, 2, "a2", ""},
		{"a1!permanent a1!copy a2", false, 1, 1, "a2", ""},
		{"a1!permanent a1!panic a2", true, 0, 1, "a2", ""},
		{"a1!permanent a2 a2!copy", false, 1, 1, "", "a1:dead"},
		{"a2 a2!copy a3", false, 0, 1, "", "a3:gap"},
		{"a1!permanent a1' a1!copy", false, 2, 1, "a1'", ""},
	} {
		f.reset()
		f.exec(`DELETE FROM inbox_discards`)
		c := f.connect(inbox.Options{ApplyCorrections: test.corrects})
		f.deliver(c, test.delivered)
		do := f.admin(c)
		a := do(fmt.Sprintf("POST /%d/discard%s", f.letters(c)[test.named].ID, why))
		recorded := do("GET /?status=discarded").Items
		if f.want(c, test.applied, test.left); len(a.Copies) != test.copies || len(recorded) != 1+test.copies {
			f.Errorf("%s: got %+v, and the records %+v", test.delivered, a, recorded)
		}
		for _, l := range recorded {
			if d := l.Discard; d.By != "ann" || d.Why != "a bug" || !d.Quarantine || (l.CorrectedBy != "") != strings.Contains(test.delivered, "'") {
				f.Errorf("%s: got the record %+v", test.delivered, l)
			}
		}
	}
	f.reset()
	c := f.connect(inbox.Options{})
	f.deliver(c, "b1!permanent b1!copy")
	id := f.letters(c)[0].ID
	f.must(c.Discard(f.Context(), id))
	if f.want(c, "b1", ""); f.admin(c)(fmt.Sprint("GET /", id)).Discard.Quarantine {
		f.Error("Discard has applied the copy, and quarantines its id")
	}
}

// A dead and a parked letter have the ids of applied events, and outlast the retention.
func testLateDiscard(f *fixture) {
	c := f.connect(inbox.Options{})
	f.deliver(c, "a1 a2 a3")
	f.must(c.Handle(f.Context(), as("b1", "a1")))
	f.must(c.Handle(f.Context(), as("b2", "a2")))
	f.exec(`UPDATE inbox SET received_at = now() - interval '16 days'`)
	ctx, stop := context.WithCancel(f.Context())
	var running errgroup.Group
	running.Go(func() error { return c.Run(ctx) })
	f.eventually(func() bool {
		return f.text(`SELECT count(*) FROM inbox WHERE received_at < now() - interval '1 day'`) == "0"
	})
	stop()
	f.must(running.Wait())
	for _, id := range []string{"2", "1"} {
		if a := f.admin(c)("POST /" + id + "/discard" + why); a.Result != "discarded" || a.Letter.Discard.Quarantine {
			f.Errorf("got %+v", a)
		}
	}
	if got := f.text(`SELECT count(*) FROM inbox`); got != "2" {
		f.Errorf("%s ids are kept, want 2", got)
	}
}

// Later releases and the rebuild's switch.sql read this text.
func testStoredDiscard(f *fixture) {
	c := f.connect(inbox.Options{})
	f.must(c.Handle(inbox.WithOrigin(f.Context(), inbox.Origin{Topic: "orders", Partition: 3, Offset: 7}), event("a2")))
	f.deliver(c, "a2'")
	f.admin(c)("POST /1/discard" + why)
	const want = `{"dead_letter_id":1,"consumer":"test","event_id":"ID","aggregate_type":"order","aggregate_id":"a","aggregate_version":2,"writer_epoch":1,` +
		`"status":"gap","reason":"version 1 has not arrived","parked_behind_it":1,"first_seen":"TIME","corrected_by":"ID",` +
		`"origin":{"topic":"orders","partition":3,"offset":7},"discard":{"by":"ann","why":"a bug","at":"TIME","quarantine":true,"recorded":true}}`
	pattern := strings.NewReplacer("ID", `[0-9a-f-]{36}`, "TIME", `\d{4}-\d\d-\d\dT[^"]+`).Replace(regexp.QuoteMeta(want))
	if got := f.text(`SELECT letter::text FROM inbox_discards`); !regexp.MustCompile("^" + pattern + "$").MatchString(got) {
		f.Errorf("got %s", got)
	}
}

func testForceCorrected(f *fixture) {
	for _, undo := range []string{"SELECT", without0003} {
		f.reset()
		f.exec(undo)
		c := f.connect(inbox.Options{ApplyCorrections: true})
		f.deliver(c, "a1!permanent a1'")
		f.fixed.Store(true)
		a := f.admin(c)(fmt.Sprintf("POST /%d/force", f.letters(c)[0].ID))
		if f.want(c, "a1'", "a1:stale"); a.Code != "not_applied" {
			f.Errorf("after %s: got %+v", undo, a)
		}
	}
}

func testAppendOnlyAudit(f *fixture) {
	role := "service_" + strings.ToLower(rand.Text())
	f.exec(fmt.Sprintf(`CREATE ROLE %s LOGIN; GRANT USAGE ON SCHEMA road TO %[1]s; GRANT ALL ON ALL TABLES IN SCHEMA road TO %[1]s;
		REVOKE UPDATE, DELETE ON inbox_discards FROM %[1]s`, role))
	pool, err := pgxpool.New(f.Context(), strings.Replace(f.proxy.URL, "test@", role+"@", 1))
	f.must(err)
	defer pool.Close()
	c := connector(f, pavedroad.FromPGX(pool).InSchema("road"))(inbox.Options{})
	f.deliver(c, "a2")
	if a := f.admin(c)("POST /1/discard" + why); !a.Letter.Discard.Recorded {
		f.Errorf("got %+v", a)
	}
}

func testAdminSchemas(f *fixture) {
	defer func() {
		if recover() == nil {
			f.Error("Admin accepts one name in two schemas")
		}
	}()
	f.admin(f.connect(inbox.Options{}), connector(f, pavedroad.FromSQL(f.db).InSchema("tenant"))(inbox.Options{}))
}
