package server

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptrace"
	"strings"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func TestDatabaseFaults(t *testing.T) {
	postgres := pgtest.New(t)
	t.Run("cut at COMMIT", func(t *testing.T) { cutAtCommit(t, postgres) })
	t.Run("lost", func(t *testing.T) { loseDatabase(t, postgres) })
}

func cutAtCommit(t *testing.T, postgres *pgtest.Server) {
	h, url := new(history), postgres.Database(t)
	proxy := postgres.Proxy(t, url)
	n, direct := serve(t, "--store", proxy.URL), serve(t, "--store", url)
	for subject, c := range map[string]struct {
		cut    func()
		stored int
	}{
		"before": {proxy.DropCommit, http.StatusNotFound},
		"after":  {proxy.DropCommitReply, http.StatusOK},
	} {
		c.cut()
		if r := h.register(n, subject, 1); !r.serverError() {
			t.Errorf("%v, want a server error", r)
		}
		for _, reader := range (cluster{direct, n}) {
			if r := reader.get("/subjects/%s/versions/1", subject); r.status != c.stored {
				t.Errorf("%v, want %d", r, c.stored)
			}
		}
		n.must(h.register(direct, subject+"-other", 1))
		n.must(h.register(n, subject, 1)) // the client's retry
		if r := direct.get("/subjects/%s/versions/latest", subject); r.version().Version != 1 {
			t.Errorf("%v, want version 1", r)
		}
	}
	h.verify(t, cluster{n, direct})
}

func loseDatabase(t *testing.T, postgres *pgtest.Server) {
	h, c := new(history), onPostgreSQL(t, postgres.Database(t), 2)
	id := c[0].must(h.register(c[0], "kept", 1)).version().ID
	paths := []string{fmt.Sprint("/schemas/ids/", id), "/subjects", "/subjects/kept/versions", "/subjects/kept/versions/latest", "/schemas", "/config", "/mode"}
	before := map[string]response{}
	for _, path := range paths {
		before[path] = c[0].must(c[1].get("%s", path))
	}

	postgres.Crash()
	for _, n := range c {
		for _, path := range paths {
			if r := n.get("%s", path); r != before[path] {
				t.Errorf("%v, want %v", r, before[path])
			}
		}
		for _, r := range []response{
			h.register(n, "new", 1),
			n.delete("/subjects/kept"),
			n.put("/config", `{"compatibility":"NONE"}`),
			n.get("/schemas/ids/%d", id+1), // another node may have given this id
			n.send(t.Context(), "POST", "/compatibility/subjects/kept/versions/latest?verbose=true", avro("new", `{"name":"x","type":"int"}`)),
			n.get("/subjects/new/versions/latest"),
		} {
			if !r.serverError() {
				t.Errorf("%v, want a server error", r)
			}
		}
		n.must(n.get("/readyz"))
		n.must(h.register(n, "kept", 1))
	}

	if err := postgres.Restart(); err != nil {
		t.Fatal(err)
	}
	for i, n := range c {
		eventually(t, "the node writes", func() bool { return h.register(n, "kept", 2+i).ok() })
	}
	h.verify(t, c)
}

// pigeonhole returns a JSON Schema that accepts nothing, of which every proof is long.
func pigeonhole(holes int) string {
	var all []string
	for p := range holes + 1 {
		var some []string
		for h := range holes {
			some = append(some, fmt.Sprintf(`{"required":["p%dh%d"]}`, p, h))
			for q := range p {
				all = append(all, fmt.Sprintf(`{"not":{"required":["p%dh%d","p%dh%d"]}}`, p, h, q, h))
			}
		}
		all = append(all, `{"anyOf":[`+strings.Join(some, ",")+`]}`)
	}
	return `{"type":"object","allOf":[` + strings.Join(all, ",") + `]}`
}

// TestSlowComparison wants requests that start after a slow registration to end before it.
func TestSlowComparison(t *testing.T) {
	onBothStores(t, func(t *testing.T, c cluster) {
		h, n := new(history), c[0]
		n.must(n.put("/config/slow", `{"compatibility":"NONE"}`))
		for i := range 20 { // the comparison with each spends its whole budget
			n.must(n.register("slow", registration("JSON", fmt.Sprintf(`{"title":"(%d)","type":"string","minLength":%d}`, i, i))))
		}
		n.must(n.put("/config/slow", `{"compatibility":"FORWARD_TRANSITIVE"}`))

		sent, slow := make(chan struct{}, 1), make(chan response, 1)
		ctx, cancel := context.WithCancel(httptrace.WithClientTrace(t.Context(), &httptrace.ClientTrace{
			WroteRequest: func(httptrace.WroteRequestInfo) { sent <- struct{}{} },
		}))
		defer cancel()
		go func() { slow <- n.send(ctx, "POST", "/subjects/slow/versions", registration("JSON", pigeonhole(10))) }()
		select {
		case <-sent:
		case r := <-slow:
			t.Fatal(r)
		}
		time.Sleep(300 * time.Millisecond) // lets the comparison begin; too short a wait cannot fail the test
		for round := range 3 {
			n.must(n.get("/subjects/slow/versions/latest"))
			n.must(h.lifecycle(c, round))
			n.must(n.register("json", registration("JSON", fmt.Sprintf(`{"title":"(round %d)"}`, round))))
			if len(slow) > 0 {
				t.Fatalf("the slow registration ended before round %d: %v", round, <-slow)
			}
		}
	})
}
