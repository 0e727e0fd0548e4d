package probe

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/rfc/probe"
)

const (
	validBody    = `{"reference":"{{ref}}","amount":100,"card":"valid","currency":"EUR","payee":{"account":"Ab-1"},"stops":[1,5]}`
	declinedBody = `{"reference":"{{ref}}","amount":100,"card":"declined"}`
)

// TestProbe runs its parts at once. They mostly sleep, and t.Parallel would limit them to the number of processors.
func TestProbe(t *testing.T) {
	var group sync.WaitGroup
	group.Go(func() { t.Run("compliant", testCompliantServers) })
	group.Go(func() { t.Run("mutants", testMutants) })
	group.Go(func() { t.Run("library", testLibraryMisuses) })
	group.Go(func() { t.Run("command", testCommand) })
	group.Wait()
}

// runs returns how often each server is probed.
func runs(t *testing.T) int {
	value := os.Getenv("EVCTL_PROBE_RUNS")
	if value == "" {
		return 1
	}
	n, err := strconv.Atoi(value)
	if err != nil || n < 1 {
		t.Fatalf("EVCTL_PROBE_RUNS is %q, want a positive number", value)
	}
	return n
}

// repeat runs a subtest in the background, once for each run.
func repeat(t *testing.T, group *sync.WaitGroup, name string, run func(*testing.T)) {
	n := runs(t)
	group.Go(func() {
		for range n {
			t.Run(name, run)
		}
	})
}

// newConfig describes the orders and payments of the service at a URL.
func newConfig(url, stub string, counter probe.Counter) probe.Config {
	identity := func(tenant string) probe.Identity {
		return probe.Identity{Header: "Authorization", Prefix: "Bearer ", Secret: tokenPrefix + tenant, Env: "TOKEN_" + tenant}
	}
	orders := probe.Operation{
		Name: "createOrder", Request: probe.Request{URL: url + "/orders?region=eu", Body: validBody},
		ID: "/id", Counter: counter, Mutate: "/amount", BusinessError: declinedBody, Lease: lease,
	}
	payments := orders
	payments.Name, payments.URL = "payOrder", url+"/orders/{{fixture.order}}/payments"
	payments.BusinessError = "" // the vendor declines
	payments.Setup = []probe.Setup{{
		Request: probe.Request{URL: orders.URL, Body: `{"reference":"setup","amount":100}`},
		Capture: map[string]string{"order": "/id"},
	}}
	return probe.Config{
		Operations: []probe.Operation{orders, payments},
		Identity:   identity("A"), OtherIdentity: identity("B"),
		Stub: stub, OtherKeys: 8,
		Waits: probe.Waits{Replay: 50 * time.Millisecond, Grace: 300 * time.Millisecond, Earlier: time.Second},
	}
}

// runProbe probes the service that start starts.
func runProbe(t *testing.T, start func(stub string) probe.Config) probe.Report {
	report, err := probe.Run(t.Context(), start(loopback.Addr(t)))
	if err != nil {
		t.Fatal(err)
	}
	if report.Incomplete || report.Spent > report.Budget {
		t.Errorf("incomplete: %v; spent %d of %d", report.Incomplete, report.Spent, report.Budget)
	}
	return report
}

// probeServer runs all tests on a new server.
func probeServer(t *testing.T, c config) probe.Report {
	var s *server
	report := runProbe(t, func(stub string) probe.Config {
		s = newServer(t, c, "http://"+stub)
		config := newConfig(s.URL, stub, probe.Counter{Get: s.URL + "/count?reference={{ref}}"})
		if c.lag > 0 { // each count takes as long as the work
			config.Operations, config.Rounds = config.Operations[:1], 2
		}
		for _, test := range probe.Tests() {
			if !slices.Contains(c.omit, test.ID) {
				config.Only = append(config.Only, test.ID)
			}
		}
		if c.defect == boundedStore { // one operation has too few keys before P-21 to fill the store
			config.Operations, config.OtherKeys = config.Operations[:1], 120
		} else if c.defect == releaseOnConflict { // any other test that happens to meet a 409 fails too
			config.Only = []string{"P-06"}
		} else if c.sheds {
			config.Only = []string{"P-06", "P-06b", "P-08b"}
		}
		config.Restart = func(context.Context) error { s.restart(); return nil }
		return config
	})
	s.mu.Lock()
	defer s.mu.Unlock()
	effects := 0
	for _, rows := range s.rows {
		effects += rows
	}
	if effects > report.Spent {
		t.Errorf("the server had %d effects, but the report admits at most %d", effects, report.Spent)
	}
	return report
}

// testsWith returns the sorted ids of the tests that have an outcome on any operation.
func testsWith(results []probe.Result, outcome probe.Outcome) string {
	var ids []string
	for _, r := range results {
		if r.Outcome == outcome {
			ids = append(ids, r.Test)
		}
	}
	slices.Sort(ids)
	return strings.Join(slices.Compact(ids), " ")
}

// expect requires that exactly the given tests have an outcome.
func expect(t *testing.T, results []probe.Result, outcome probe.Outcome, want string) {
	t.Helper()
	if outcome == probe.Pass { // P-27 is skipped if the restart happens to interrupt no request
		results = slices.DeleteFunc(slices.Clone(results), func(r probe.Result) bool {
			return r.Test == "P-27" && (r.Outcome == probe.Pass || r.Outcome == probe.Skipped)
		})
	}
	if got := testsWith(results, outcome); got != want {
		var details strings.Builder
		for _, r := range results {
			if r.Outcome == probe.Fail || r.Outcome == probe.Inconclusive {
				fmt.Fprintf(&details, "\n%s %s %s: %s", r.Operation, r.Test, r.Outcome, r.Reason)
			}
		}
		t.Errorf("%s: got [%s], want [%s]%s", outcome, got, want, &details)
	}
}

const allTests = "P-00 P-01 P-01b P-02 P-03 P-03b P-05 P-06 P-06b P-07 P-07b P-08 P-08b P-09 P-10 P-13 P-16 P-17 P-18 P-19 P-20 P-20b P-21 P-21b P-22 P-22b P-28"

func testCompliantServers(t *testing.T) {
	var group sync.WaitGroup
	defer group.Wait()
	for name, c := range map[string]config{
		"one replica":     {},
		"two replicas":    {replicas: 2, jitterBefore: 5 * time.Millisecond},
		"unusual answers": {unusual: true},
	} {
		repeat(t, &group, name, func(t *testing.T) {
			report := probeServer(t, c)
			expect(t, report.Results, probe.Fail, "")
			expect(t, report.Results, probe.Pass, allTests)
		})
	}
	repeat(t, &group, "accepted work", func(t *testing.T) {
		report := probeServer(t, config{lag: lag})
		expect(t, report.Results, probe.Fail, "")
		expect(t, report.Results, probe.Pass, "P-00 P-01 P-01b P-02 P-03 P-03b P-06 P-06b P-08 P-08b P-09 P-10 P-13 P-16 P-20 P-20b P-21 P-21b P-22 P-22b P-28")
	})
	repeat(t, &group, "no replay marker", func(t *testing.T) {
		report := probeServer(t, config{unmarked: true})
		expect(t, report.Results, probe.Fail, "")
		expect(t, report.Results, probe.Pass, strings.Replace(allTests, " P-02", "", 1))
	})
	repeat(t, &group, "load shedding", func(t *testing.T) {
		expect(t, probeServer(t, config{sheds: true}).Results, probe.Pass, "P-00 P-06 P-06b P-08b")
	})
}

func testMutants(t *testing.T) {
	var group sync.WaitGroup
	defer group.Wait()
	for _, m := range mutants() {
		if runs(t) == 1 { // only trials show that a mutant passes the tests with the most requests
			m.omit = slices.DeleteFunc([]string{"P-06b", "P-08b", "P-21b", "P-27"}, func(id string) bool { return strings.Contains(m.fails, id) })
		}
		repeat(t, &group, string(m.defect), func(t *testing.T) {
			report := probeServer(t, m.config)
			if m.defect == replayRunsHandler { // the race shows it too, but only if one copy is late enough for a replay
				report.Results = slices.DeleteFunc(report.Results, func(r probe.Result) bool { return r.Test == "P-06" })
			}
			expect(t, report.Results, probe.Fail, m.fails)
			for _, r := range report.Results {
				if r.Outcome == probe.Fail && (len(r.Exchanges) == 0 || r.Curl == "") {
					t.Errorf("%s fails %s without an exchange or a curl line", r.Operation, r.Test)
				} else if r.Outcome == probe.Fail && (r.Test == "P-06" || r.Test == "P-16") {
					header := strings.Join(r.Exchanges[len(r.Exchanges)-1].RequestHeader, "\n")
					if used := regexp.MustCompile(`Idempotency-Key: .*`).FindString(header); strings.Contains(r.Curl, used) {
						t.Errorf("%s %s: the curl line has a used key, so it only gets replays", r.Operation, r.Test)
					}
				}
			}
			if strings.Contains(fmt.Sprint(report), tokenPrefix) {
				t.Error("the report holds a token")
			}
		})
	}
}
