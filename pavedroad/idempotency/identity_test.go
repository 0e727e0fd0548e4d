package idempotency

import (
	"bytes"
	"io"
	"mime/multipart"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/evctl/evctl/pavedroad"
)

// paying returns a service whose operation has a name, and reports its derived keys.
func (f *fixture[Tx]) paying(name string, vendor func(key string) error) *service[Tx] {
	s := f.service(Options{StuckAfter: time.Millisecond})
	return s.named("POST /orders/{id}", name, func(w http.ResponseWriter, r *http.Request) error {
		if err := vendor(DerivedKey(r.Context(), "charge")); err != nil {
			return err
		}
		id, err := s.write(r.Context(), "paid")
		respond(w, id, err)
		return err
	})
}

func testRenamedRoute[Tx any](f *fixture[Tx]) {
	charges := map[string]bool{}
	charge := func(key string) error { charges[key] = true; return nil }
	wrapped := f.service(Options{}).phased(func(_ *http.Request, key string) error { charge(key); return io.EOF })
	renamed := f.paying("pay", charge)
	for _, earlier := range []string{"SELECT", "UPDATE idempotency_keys SET content = NULL"} { // the second is a record of release 0.2
		retried, resolved := NewKey(), NewKey()
		wrapped.post(retried).want(f, unknown)
		wrapped.post(resolved).want(f, unknown)
		f.exec(earlier)
		renamed.post(retried).want(f, "201")
		time.Sleep(5 * time.Millisecond)
		must(f, renamed.resolve(f.Context()))
		f.paying("pay again", charge).post(resolved).want(f, "201 replayed")
		renamed.do(request("/orders/8", retried, "{}")).want(f, "201") // another request under another name
	}
	if f.want("SELECT count(*) FROM effects WHERE name = 'paid'", "6"); len(charges) != 6 {
		f.Errorf("six operations made %d charges", len(charges))
	}

	key := NewKey()
	clear(charges)
	f.paying("POST /orders/{shop}", func(key string) error { charge(key); return io.EOF }).post(key).want(f, "500 internal_error")
	if wrapped.post(key); len(charges) != 1 {
		f.Error("an operation that is named like its route has other derived keys than under Wrap")
	}

	hosts := f.service(Options{})
	for _, host := range []string{"a.example", "b.example"} {
		hosts.handle("POST "+host+"/", func(http.ResponseWriter, *http.Request) {})
		hosts.do(request("http://"+host+"/", key, "")).want(f, "200")
		f.exec("UPDATE idempotency_keys SET content = NULL")
	}
	f.service(Options{}).named("POST b.example/", "pay", nil).do(request("http://b.example/", key, "")).want(f, "200 replayed")
}

func testRouteHosts[Tx any](f *fixture[Tx]) {
	// Each step is a route, the request's host and the answer.
	for _, steps := range [][][3]string{
		{{"/", "a.example", "201"}, {"a.example/", "a.example:8080", "201 replayed"}},
		{{"a.example/", "a.example", "201"}, {"/", "a.example", "201 replayed"}},
		{{"/", "a.example", "201"}, {"/{$}", "b.example", "201 replayed"}},
		{{"/", "b.example", "201"}, {"a.example/", "a.example", "201"}, {"a.example/{$}", "a.example", "201 replayed"}},
		{{"a.example/", "a.example", "201"}, {"b.example/", "b.example", "201"}, {"/", "b.example", "201 replayed"}, {"/", "c.example", "201"}},
	} {
		key := NewKey()
		for _, step := range steps {
			s := f.service(Options{}).handle("POST "+step[0], func(w http.ResponseWriter, _ *http.Request) { respond(w, 1, nil) })
			s.do(request("http://"+step[1]+"/", key, "")).want(f, step[2])
		}
	}
}

// A record without content knows a form by its exact bytes, so other bytes may be a retry, whatever the route.
func testOlderForm[Tx any](f *fixture[Tx]) {
	for route, want := range map[string]string{
		"POST /orders/{order}": reused, "POST /orders": reused, "POST /überweisung": reused, "POST example.com/orders/{id}": reused,
		"PUT /orders/{id}": "201", "POST b.example/": "201",
	} {
		s, key := f.paying("pay", func(string) error { return nil }), NewKey()
		send := func(boundary string) reply {
			r := request("/orders/7", key, "--"+boundary+"\r\nContent-Disposition: form-data; name=a\r\n\r\n1\r\n--"+boundary+"--\r\n")
			r.Header.Set("Content-Type", "multipart/form-data; boundary="+boundary)
			return s.do(r)
		}
		send("first").want(f, "201")
		f.exec("UPDATE idempotency_keys SET content = NULL, endpoint = $1 WHERE idem_key = $2", route, key)
		if got := send("second"); !strings.HasPrefix(want, strconv.Itoa(got.Code)) {
			f.Errorf("after a record of %s: got %d, want %s", route, got.Code, want)
		}
	}
}

func testTwoNamesAtOnce[Tx any](f *fixture[Tx]) {
	g, key := newGate(), NewKey()
	first := f.paying("pay", func(string) error { g.pause(); return nil }).start(key)
	<-g.reached
	second := f.paying("settle", func(string) error { return nil })
	second.post(key).want(f, busy)
	close(g.opened)
	(<-first).want(f, "201")
	second.post(key).want(f, "201 replayed")
	f.wantEffects("paid")
}

func testForms[Tx any](f *fixture[Tx]) {
	s := f.service(Options{}).local(nil)
	send := func(key, kind, body string) reply {
		r := request("/", key, body)
		r.Header.Set("Content-Type", kind)
		return s.do(r)
	}
	const encoded = "application/x-www-form-urlencoded"
	key := NewKey()
	send(key, encoded, "b=x+y&a=1&a=2").want(f, "201")
	send(key, encoded+"; charset=utf-8", "a=1&b=x%20y&a=2").want(f, "201 replayed")
	send(key, encoded, "a=2&a=1&b=x+y").want(f, reused)
	f.exec("UPDATE idempotency_keys SET content = NULL")
	send(key, encoded, "b=x+y&a=1&a=2").want(f, "201 replayed")

	parts := func(fields string) (kind, body string) {
		var text bytes.Buffer
		form := multipart.NewWriter(&text)
		for field := range strings.FieldsSeq(fields) {
			name, value, _ := strings.Cut(field, "=")
			file, _ := form.CreateFormFile(name[:1], name)
			io.WriteString(file, value)
		}
		form.Close()
		return form.FormDataContentType(), text.String()
	}
	key = NewKey()
	for _, c := range [][2]string{{"a.txt=1 b.txt=2", "201"}, {"b.txt=2 a.txt=1", "201 replayed"}, {"a.txt=1 b.txt=3", reused}, {"a.pdf=1 b.txt=2", reused}, {"a.txt=1", reused}} {
		kind, body := parts(c[0])
		send(key, kind, body).want(f, c[1])
	}
	kind, body := parts("a.txt=1 b.txt=2 c.txt=3")
	send(key, kind, body[:strings.LastIndex(body, "Content-Disposition")]).want(f, reused)
}

func testUnmigrated[Tx any](f *fixture[Tx]) {
	url := f.server.Database(f)
	db := f.open(f, url, 1)
	all, err := pavedroad.Migrations(pavedroad.Idempotency)
	must(f, err)
	released, _, _ := strings.Cut(all, "-- pavedroad idempotency/0002")
	f = f.at(url)
	f.exec(released + "CREATE TABLE effects (id SERIAL, name TEXT)")

	s, key := f.service(Options{}).phased(func(*http.Request, string) error { return nil }), NewKey()
	s.mux.Handle("GET /operations/{key}", s.Lookup())
	s.post(key).want(f, "201")
	s.post(key).want(f, "201 replayed")
	s.do(request("/orders/8", key, "{}")).want(f, reused)
	s.lookUp(key).want(f, noStore)
	if got := f.paying("pay", func(string) error { return nil }).post(key).want(f, noStore); !strings.Contains(got.Body.String(), "idempotency/0002") {
		f.Errorf("the answer does not name the migration: %s", got.Body)
	}
	if !s.logs.contains("waiting for migration idempotency/0002") {
		f.Errorf("the log does not name the migration: %s", &s.logs.text)
	}
	must(f, pavedroad.Migrate(f.Context(), db, pavedroad.Idempotency))
	eventually(f, "the migration to be noticed", func() bool { return s.lookUp(key).Code == http.StatusOK })
	f.paying("renamed", func(string) error { return nil }).post(key).want(f, "201 replayed")
	f.wantEffects("order paid")
}
