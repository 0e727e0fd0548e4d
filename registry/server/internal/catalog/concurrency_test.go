package catalog

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/evctl/evctl"
	"github.com/evctl/evctl/compat"
	"github.com/evctl/evctl/internal/devtools/pgtest"
)

func testOneWinner(t *testing.T, location string) {
	n := start(t, location, Options{})
	nodes := []node{n, n.peer(location)}
	const subjects = 20
	var writers sync.WaitGroup
	var winners atomic.Int32
	for s := range subjects {
		for w, typ := range []string{"int", "string", "boolean", "null"} {
			writers.Go(func() {
				e, err := nodes[w%2].Register(n.ctx, fmt.Sprint("s", s), avro(typ, fmt.Sprint("x", s)))
				if err != nil {
					n.want("409")(e, err)
					return
				}
				winners.Add(1)
				n.want(outcome(e, nil))(nodes[(w+1)%2].ByID(n.ctx, e.ID, "", nil))
			})
		}
	}
	writers.Wait()
	n = n.restart(location)
	if names, ids := n.Counts(); winners.Load() != subjects || names != subjects || ids != subjects {
		t.Errorf("%d winners, %d subjects and %d ids, want %d of each", winners.Load(), names, ids, subjects)
	}
}

// Each case acts while a registration's comparison is in progress, which also shows
// that a comparison holds up neither reads nor other writes.
func testChangedBasis(t *testing.T, location string) {
	var during func()
	engine := compat.New()
	n := start(t, location, Options{Level: "BACKWARD", Decider: deciderFunc(func(ctx context.Context, c evctl.Change) (evctl.Judgement, error) {
		if act := during; act != nil {
			during = nil
			act()
		}
		return engine.Decide(ctx, c)
	})})
	ctx, peer := n.ctx, n.peer(location)
	for _, subject := range []string{"config", "mode", "history", "unrelated"} {
		must(n.Register(ctx, subject, avro("int")))
	}
	must(n.Register(ctx, "e", enum()))

	during = func() { peer.configure("config", "compatibility", `"FULL"`) }
	n.want("409")(n.Register(ctx, "config", avro("long")))
	during = func() { must(peer.SetMode(ctx, "mode", ReadOnly, false)) }
	n.want("42205")(n.Register(ctx, "mode", avro("long")))
	during = func() { must(peer.DeleteSubject(ctx, "e", false)) }
	n.want("42201")(n.Register(ctx, "reference", referring("e", 1)))
	during = func() {
		must(peer.DeleteSubject(ctx, "history", false))
		must(peer.DeleteSubject(ctx, "history", true))
	}
	n.want("history@1#3")(n.Register(ctx, "history", avro("long")))
	during = func() {
		n.want("other@1#4")(n.Register(ctx, "other", avro("bytes")))
		n.want("unrelated@1#1")(n.Versions(ctx, "unrelated", Live))
	}
	n.want("unrelated@2#5")(n.Register(ctx, "unrelated", avro("double")))
}

func testVerdicts(t *testing.T, location string) {
	release := make(chan struct{})
	n := start(t, location, Options{MaxComparisons: 1, CompareTimeout: 2 * time.Second, Decider: deciderFunc(func(_ context.Context, c evctl.Change) (evctl.Judgement, error) {
		j := evctl.Judgement{Verdict: evctl.Compatible}
		switch c.New.Subject {
		case "undecided":
			j.Verdict = evctl.Undecided
		case "error":
			j.Findings = []evctl.Finding{{Severity: evctl.Error}}
		case "warning":
			j.Findings = []evctl.Finding{{Severity: evctl.Warning}}
		case "panic":
			panic("defect")
		case "slow":
			<-release
		}
		return j, nil
	})})
	for _, c := range [][2]string{{"undecided", "409"}, {"error", "409"}, {"warning", "warning@1#1"}, {"panic", "50001"}, {"slow", "409"}} {
		n.want(c[1])(n.Register(n.ctx, c[0], avro("int")))
	}
	impatient, cancel := context.WithTimeout(n.ctx, 20*time.Millisecond)
	defer cancel()
	n.want("50002")(n.Register(impatient, "waiting", avro("int")))
	close(release)
	n.want("waiting@1#1")(n.Register(n.ctx, "waiting", avro("int")))
}

func testLostCommit(t *testing.T, server *pgtest.Server) {
	proxy := server.Proxy(t, server.Database(t))
	n := start(t, proxy.URL, Options{})
	proxy.DropCommit()
	n.want("50001")(n.Register(n.ctx, "a", avro("int")))
	n.want("40403")(n.ByID(n.ctx, 1, "", nil))
	proxy.DropCommitReply()
	n.want("50001")(n.Register(n.ctx, "a", avro("string")))
	n.want("a@1#1")(n.Register(n.ctx, "a", avro("string")))
	n.want("b@1#2")(n.Register(n.ctx, "b", avro("int")))
}

func testLostDatabase(t *testing.T, server *pgtest.Server) {
	n := start(t, server.Database(t), Options{})
	must(n.Register(n.ctx, "a", avro("int")))
	server.Crash()
	n.want("a@1#1")(n.ByID(n.ctx, 1, "a", nil))
	visit := &Visit{Context: n.ctx}
	_, err := n.ByID(visit, 2, "", nil)
	n.want("50001")(nil, visit.Explain(err))
	n.want("[a]")(n.Subjects(n.ctx, "", Live))
	n.want("50001")(n.Register(n.ctx, "b", avro("long")))
	if err := server.Restart(); err != nil {
		t.Fatal(err)
	}
	n.want("b@1#2")(n.Register(n.ctx, "b", avro("long")))
}
