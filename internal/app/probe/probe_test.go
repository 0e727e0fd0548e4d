package probe

import (
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/evctl/evctl/contracts/service"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/internal/rfc/evidence"
	engine "github.com/evctl/evctl/internal/rfc/probe"
)

func TestClause(t *testing.T) {
	pass := engine.Result{Outcome: engine.Pass, Counted: engine.ByGet, Rounds: 10}
	skipped := engine.Result{Outcome: engine.Skipped}
	for name, c := range map[string]struct {
		inFlight, race engine.Result
		config         engine.Config
		want           evidence.Outcome
	}{
		"both pass":           {pass, pass, engine.Config{Rounds: 10}, evidence.Pass},
		"one does not apply":  {skipped, pass, engine.Config{Rounds: 10}, evidence.Pass},
		"none applies":        {skipped, skipped, engine.Config{Rounds: 10}, evidence.Inconclusive},
		"one is not selected": {skipped, pass, engine.Config{Rounds: 10, Only: []string{"P-06"}}, evidence.Inconclusive},
		"one is inconclusive": {engine.Result{Outcome: engine.Inconclusive}, pass, engine.Config{Rounds: 10}, evidence.Inconclusive},
		"too few rounds":      {pass, pass, engine.Config{Rounds: 9}, evidence.Inconclusive},
		"responses alone":     {engine.Result{Outcome: engine.Pass, Counted: engine.ByResponses}, pass, engine.Config{Rounds: 10}, evidence.Inconclusive},
		"ids alone":           {engine.Result{Outcome: engine.Pass, Counted: engine.ByIDs, Uncounted: true}, pass, engine.Config{Rounds: 10}, evidence.Inconclusive},
		"a failure decides":   {engine.Result{Outcome: engine.Inconclusive}, engine.Result{Outcome: engine.Fail}, engine.Config{Rounds: 1}, evidence.Fail},
	} {
		c.inFlight.Test, c.race.Test = "P-05", "P-06"
		job := Job{tests: engine.Tests(), config: c.config}
		if got, detail := job.clause("", "REC-010", []engine.Result{c.inFlight, c.race}); got != c.want {
			t.Errorf("%s: got %s (%s), want %s", name, got, detail, c.want)
		}
	}
}

func TestDatabaseOnlyReads(t *testing.T) {
	t.Setenv(DatabaseEnv, pgtest.Shared(t).Database(t))
	var d database
	if err := d.configure(false); err != nil {
		t.Fatal(err)
	}
	const value = "'); DROP TABLE orders; --"
	if n, err := d.count(t.Context(), "SELECT length($1::text)", value); n != len(value) || err != nil {
		t.Errorf("got %d, %v; want the length of the parameter", n, err)
	}
	for query, want := range map[string]string{"CREATE TABLE t ()": "read-only", "COMMIT; CREATE TABLE t ()": "multiple commands"} {
		if _, err := d.count(t.Context(), query); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want an error with %q", query, err, want)
		}
	}
}

func TestConnectionStringStaysSecret(t *testing.T) {
	t.Setenv(DatabaseEnv, "postgres://user:hunter2@127.0.0.1:port/db")
	if err := new(database).configure(false); err == nil || strings.Contains(err.Error(), "hunter2") {
		t.Errorf("got %v, want an error without the password", err)
	}
}

func TestUnsettled(t *testing.T) {
	const pass, open, skip = engine.Pass, engine.Inconclusive, engine.Skipped
	for _, c := range []struct {
		only                  string
		missing, repeat, race engine.Outcome
		settled               bool
	}{
		{"", open, pass, pass, true},
		{"", pass, open, pass, false},
		{"", pass, pass, open, false},
		{"P-10", pass, skip, skip, true},
		{"P-10", open, skip, skip, false},
		{"P-10", skip, skip, skip, false},
		{"P-10 P-06", pass, skip, open, false},
		{"P-00", skip, skip, skip, true},
	} {
		job := Job{config: engine.Config{Only: strings.Fields(c.only)}}
		err := job.Unsettled(engine.Report{Results: []engine.Result{
			{Test: "P-00", Outcome: pass}, {Test: "P-10", Outcome: c.missing}, {Test: "P-01", Outcome: c.repeat}, {Test: "P-06", Outcome: c.race},
		}})
		if (err == nil) != c.settled {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}

func TestConsumersOfOneTopicShareNoResult(t *testing.T) {
	for _, c := range []struct {
		name, second string
		refused      bool
	}{{"orders", "b.json", true}, {"billing", "./a.json", true}, {"billing", "b.json", false}} {
		t.Setenv(DatabaseEnv, "postgres://127.0.0.1/unused")
		parsed, err := service.Parse("contract.yaml", fmt.Appendf(nil, `{apiVersion: evctl/v1, kind: Service, metadata: {name: a, owner: b}, spec: {
  consumes: [{topic: orders, group: billing, fullReplayTest: {evidence: a.json}}, {topic: orders, group: mail, fullReplayTest: {evidence: %s}}],
  probe: {consumers: {%s: {event: event.json, countSql: SELECT 1}}}}}`, c.second, c.name))
		if err != nil {
			t.Fatal(err)
		}
		_, err = new(Job).addConsumers(contract{Service: &service.Service{Contract: parsed}, files: fstest.MapFS{"event.json": {Data: []byte("{}")}}})
		if (err != nil) != c.refused || err != nil && !strings.Contains(err.Error(), "several entries") {
			t.Errorf("%+v: got %v", c, err)
		}
	}
}
