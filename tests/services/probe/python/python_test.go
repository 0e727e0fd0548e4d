// Package python takes examples/payouts, a service without Go code, through its guide, on PostgreSQL and kfake.
// EVCTL_TEST_PYTHON names a Python that has the example's requirements.
package python

import (
	"cmp"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/evctl/evctl/internal/devtools/loopback"
	"github.com/evctl/evctl/internal/devtools/pgtest"
	"github.com/evctl/evctl/tests/support/evctltest"
)

const root = "../../../.."

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// An edit replaces a text in a file of the example.
type edit struct{ file, old, new string }

// A service is a copy of the example in a repository of its own.
type service struct {
	*testing.T
	dir string
	env []string
}

func newService(t *testing.T, database func(testing.TB) string, edits ...edit) service {
	python := cmp.Or(os.Getenv("EVCTL_TEST_PYTHON"), "python3")
	if exec.Command(python, "-c", "import confluent_kafka, prometheus_client, psycopg").Run() != nil {
		t.Skip("Python lacks the packages of the example: pip install -r examples/payouts/requirements.txt")
	}
	broker := must(kfake.NewCluster(kfake.NumBrokers(1), kfake.SeedTopics(3, "orders.events", "payouts.events")))
	t.Cleanup(broker.Close)
	bin := t.TempDir()
	if err := os.Symlink(evctltest.Path(t), filepath.Join(bin, "evctl")); err != nil {
		t.Fatal(err)
	}
	// The variables of a CI job or a git hook describe another repository.
	env := slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "GIT") || strings.HasPrefix(v, "CI_") })
	s := service{t, t.TempDir(), append(env, "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"), "PYTHON="+python, "no_proxy=127.0.0.1",
		"DATABASE_URL="+database(t), "KAFKA="+broker.ListenAddrs()[0], "LISTEN="+loopback.Addr(t), "BANK="+loopback.Addr(t))}
	if err := os.CopyFS(s.dir, os.DirFS(root+"/examples/payouts")); err != nil {
		t.Fatal(err)
	}
	for _, e := range edits {
		s.edit(e)
	}
	s.run("git init -q && git add -A && git -c user.name=test -c user.email=test@example.com -c commit.gpgSign=false commit -qm payouts")
	t.Cleanup(func() {
		text, _ := os.ReadFile(filepath.Join(s.dir, ".service.pid"))
		if pid, err := strconv.Atoi(strings.TrimSpace(string(text))); err == nil {
			must(os.FindProcess(pid)).Kill()
		}
		if log, _ := os.ReadFile(filepath.Join(s.dir, ".service.log")); t.Failed() {
			t.Logf("the end of the service's log:\n%s", log[max(len(log)-3000, 0):])
		}
	})
	return s
}

func (s service) edit(e edit) {
	name := filepath.Join(s.dir, e.file)
	text := string(must(os.ReadFile(name)))
	if strings.Count(text, e.old) != 1 {
		s.Fatalf("%s must have %q once", e.file, e.old)
	}
	if err := os.WriteFile(name, []byte(strings.Replace(text, e.old, e.new, 1)), 0o644); err != nil {
		s.Fatal(err)
	}
}

func (s service) run(script string) string {
	s.Helper()
	cmd := exec.CommandContext(s.Context(), "sh", "-ec", script)
	cmd.Dir, cmd.Env = s.dir, s.env
	out, err := cmd.CombinedOutput()
	if err != nil {
		s.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// guide returns the commands of the guide: those that start the service, and those of evctl.
func guide() (start, commands string) {
	block := regexp.MustCompile("(?s)```sh\n(.*?\n)(evctl .*?)```").FindSubmatch(must(os.ReadFile(root + "/docs/reference/any-language.md")))
	return string(block[1]), string(block[2])
}

type status struct{ State, Clause, Next string }

type standing struct {
	status
	Requirements, Operations []status
}

func (s service) standing() standing {
	var report struct{ Services []standing }
	if out := s.run("evctl rfc -f json 2>/dev/null || [ $? = 1 ]"); json.Unmarshal([]byte(out), &report) != nil || len(report.Services) != 1 {
		s.Fatalf("want a report of one service, got %s", out)
	}
	return report.Services[0]
}

func (s service) wantStates(when string, want ...string) {
	s.Helper()
	got := s.standing().Requirements
	if !slices.EqualFunc(got, want, func(r status, state string) bool { return r.State == state }) {
		s.Errorf("%s: got %+v, want %q", when, got, want)
	}
}

func TestTheGuideComplies(t *testing.T) {
	t.Parallel()
	s := newService(t, pgtest.Shared(t).Database)
	s.wantStates("before the probe", slices.Repeat([]string{"not known"}, 7)...)
	start, commands := guide()
	s.run(start + commands)
	s.wantStates("after the guide", slices.Repeat([]string{"holds"}, 7)...)
	if got := s.standing().Operations; len(got) != 1 || got[0].State != "holds" {
		t.Errorf("got the operations %+v, want one that complies", got)
	}
	s.run(`git add -A && evctl rfc --strict --fail-on warning && ! grep -rF "$DATABASE_URL" evidence`)

	s.edit(edit{"payouts.py", "BANK_TIMEOUT_SECONDS = 2.0", "BANK_TIMEOUT_SECONDS = 1.9"})
	s.wantStates("after a change of the code", slices.Repeat([]string{"not known"}, 7)...)
}

const (
	insertPayout = `        db.execute("INSERT INTO payouts VALUES (%s, %s, %s, %s, %s)", row)` + "\n"
	addEvent     = `        outbox.add(db, "payout.sent", payout_id, sent)` + "\n"
	complete     = "        claim.complete(db, response)\n"
	pause        = "    time.sleep(0.05)\n    with db.transaction():\n" // other work between two transactions
	touchPayout  = `        db.execute("UPDATE payouts SET payee = payee WHERE id = %s", (payout_id,))` + "\n"
	renewLease   = `        db.execute("UPDATE idempotency_keys SET locked_until = now() + interval '3 seconds' WHERE idem_key = %s", (claim.scope[2],))` + "\n"
	callBank     = `        paid = transfer(payout, claim.key_for("transfer"), deadline)` + "\n"
)

// attempts calls the bank up to five times, each time with a deadline.
func attempts(deadline string) string {
	return `        for left in range(4, -1, -1):
            try:
                paid = transfer(payout, claim.key_for("transfer"), ` + deadline + `)
                break
            except TimeoutError:
                if not left or time.monotonic() > ` + deadline + `:
                    raise
`
}

// inMemory makes a consumer that writes its inbox and never reads it.
func inMemory() []edit {
	return []edit{
		{"consumer.py", "def apply", "SEEN = set()\ndef apply"},
		{"consumer.py", "if is_new:", `if event["event_id"] not in SEEN and not SEEN.add(event["event_id"]):`},
	}
}

// TestPlantedDefects runs only the tests that see a defect, to save time.
func TestPlantedDefects(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		requirement int
		clause      string
		only        string
		edits       []edit
	}{
		"the fingerprint ignores the body": {1, "KEY-010", "P-03", []edit{{"idempotency.py", "sha256(request)", "sha256(endpoint.encode())"}}},
		"records are pruned early":         {1, "REC-013", "P-00", []edit{{"database.py", "'4 days'", "'1 day'"}}},
		"keys collide across tenants": {1, "REC-002", "P-00", []edit{
			{"database.py", "PRIMARY KEY (tenant_id,", "UNIQUE (idem_key), PRIMARY KEY (tenant_id,"}}},
		"the header is optional":          {1, "KEY-001", "P-00", []edit{{"openapi.py", `"header", "required": True`, `"header"`}}},
		"the record commits later":        {2, "REC-005", "P-24", []edit{{"payouts.py", complete, pause + complete}}},
		"each attempt has a new bank key": {3, "DRV-001", "P-19", []edit{{"payouts.py", `claim.key_for("transfer")`, "str(uuid.uuid4())"}}},
		"the call has no deadline": {4, "RTY-008", "P-23", []edit{
			{"payouts.py", "max(0.001, min(BANK_TIMEOUT_SECONDS, deadline - time.monotonic()))", "60"}}},
		"the attempts outlast the deadline": {4, "RTY-008", "P-23", []edit{{"payouts.py", callBank, attempts("time.monotonic() + 60")}}},
		"a restart empties the memory":      {6, "CON-011", "P-30 --restart ./restart.sh", inMemory()},
		"the event commits later":           {5, "OBX-001", "P-25", []edit{{"payouts.py", addEvent + complete, complete + pause + addEvent}}},
		"the consumer ignores its inbox":    {6, "CON-011", "P-30", []edit{{"consumer.py", "if is_new:", "if True:"}}},
		"the inbox commits later": {6, "CON-002", "P-31", []edit{
			{"consumer.py", "import os\n", "import os\nimport time\n"},
			{"consumer.py", "    with db.transaction():\n", `    if not db.execute("SELECT FROM inbox WHERE event_id = %s", (event["event_id"],)).rowcount:
        db.execute("INSERT INTO earnings (order_id, amount_minor) VALUES (%s, %s)", row)
` + pause},
			{"consumer.py", "if is_new:", "if False:"}}},
		"the inbox is pruned early": {6, "CON-003", "P-00", []edit{{"database.py", "'10 days'", "'2 days'"}}},
		"replays are not counted":   {7, "OBS-001", "P-26", []edit{{"idempotency.py", "    metrics.REPLAYS.inc()\n", ""}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newService(t, pgtest.Shared(t).Database, test.edits...)
			out := s.probe(test.only)
			for i, got := range s.standing().Requirements {
				if planted := i+1 == test.requirement; planted != (got.State == "fails") || planted && got.Clause != test.clause {
					t.Errorf("requirement %d is %+v, want only %d to fail, by %s\n%s", i+1, got, test.requirement, test.clause, out)
				}
			}
		})
	}
}

// probe starts the service, and writes the evidence of some tests.
func (s service) probe(only string) string {
	start, _ := guide()
	target := `"http://$LISTEN" --stub "$BANK" --lease 3s --evidence evidence/probe.json`
	if strings.HasPrefix(only, "P-3") {
		target = `"kafka://$KAFKA" --evidence evidence/replay.json`
	}
	return s.run(start + "evctl probe " + target + " --only " + only + " || [ $? != 2 ]")
}

// TestUnseenIsNotProven has services in which the probe cannot see one transaction, and need not see two.
func TestUnseenIsNotProven(t *testing.T) {
	t.Parallel()
	savepoints := edit{"payouts.py", insertPayout + addEvent, "        with db.transaction():\n    " + insertPayout + addEvent}
	for name, test := range map[string]struct {
		settings       []string
		edit           edit
		record, outbox string
	}{
		"a savepoint":                   {nil, savepoints, "not known", "not known"},
		"a savepoint with commit times": {[]string{"track_commit_timestamp=on"}, savepoints, "holds", "holds"},
		"no event in the outbox":        {nil, edit{"payouts.py", addEvent, ""}, "holds", "not known"},
		"the wrong table":               {nil, edit{"contract.yaml", "tables: [payouts]", "tables: [earnings]"}, "not known", "not known"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			database := pgtest.Shared(t).Database
			if test.settings != nil {
				database = pgtest.New(t, test.settings...).Database
			}
			s := newService(t, database, test.edit)
			out := s.probe("P-24,P-25")
			if got := s.standing().Requirements; got[1].State != test.record || got[4].State != test.outbox {
				t.Errorf("requirements 2 and 5 are %+v and %+v, want %s and %s\n%s", got[1], got[4], test.record, test.outbox, out)
			}
		})
	}
}

// TestAPassNeedsAnObservation has services whose defect looks from outside like a correct design or like other traffic.
func TestAPassNeedsAnObservation(t *testing.T) {
	t.Parallel()
	const open = "no evidence yet"
	for name, test := range map[string]struct {
		only, reason string
		want         map[string]string
		edits        []edit
	}{
		"the effect only renews the lease": {"P-24", "after the effect", map[string]string{"REC-005": open}, []edit{
			{"payouts.py", complete, renewLease + pause + complete}}},
		"the response is stored much later": {"P-24", "shows no response", map[string]string{"REC-005": open}, []edit{
			{"payouts.py", "import time\n", "import threading\nimport time\n"},
			{"payouts.py", "from database import Connection", "from database import Connection, connect"},
			{"payouts.py", complete, renewLease + "    threading.Timer(5, lambda: claim.complete(connect(), response)).start()\n"}}},
		"the late event touches the payout": {"P-25", "several transactions", map[string]string{"OBX-001": open}, []edit{
			{"payouts.py", addEvent + complete, complete + pause + touchPayout + addEvent}}},
		"the inbox commits first": {"P-31", "before its effect", map[string]string{"CON-002": open}, []edit{
			{"database.py", "event_id text PRIMARY KEY,", "event_id text PRIMARY KEY, done boolean,"},
			{"consumer.py", "import os\n", "import os\nimport time\n"},
			{"consumer.py", "        if is_new:\n", pause + `        if is_new:
            db.execute("UPDATE inbox SET done = true WHERE event_id = %s", (event["event_id"],))
`}}},
		"no restart": {"P-30,P-31", "only in memory", map[string]string{"CON-002": open, "CON-011": open}, inMemory()},
		"each request is counted": {"P-26", "after a request with a new key", map[string]string{"OBS-001": open}, []edit{
			{"idempotency.py", "    metrics.REPLAYS.inc()\n", ""},
			{"idempotency.py", "    claimed = db", "    metrics.REPLAYS.inc()\n    claimed = db"}}},
		"the attempts share the deadline": {"P-23", "answered within", map[string]string{"RTY-008": "pass"}, []edit{
			{"payouts.py", callBank, attempts("deadline - 0.5")}}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newService(t, pgtest.Shared(t).Database, test.edits...)
			out := s.probe(test.only) + s.run("evctl rfc -v || [ $? = 1 ]")
			for clause, verdict := range test.want {
				if !regexp.MustCompile(`(?m)^`+clause+` +\w+ +`+verdict).MatchString(out) || !strings.Contains(out, test.reason) {
					t.Errorf("want %s to be %s, with the reason %q:\n%s", clause, verdict, test.reason, out)
				}
			}
		})
	}
}

func TestEvidenceHoldsNoPassword(t *testing.T) {
	t.Parallel()
	s := newService(t, pgtest.Shared(t).Database,
		edit{"database.py", "CREATE OR REPLACE PROC", `CREATE OR REPLACE PROCEDURE remote() LANGUAGE plpgsql AS $$ BEGIN
    DELETE FROM earnings WHERE order_id IN (SELECT id FROM dblink('password=hunter1', 'select id from done') AS t(id text));
END $$;
CREATE OR REPLACE PROC`},
		edit{"openapi.py", `"paths":`, `"servers": [{"url": "https://svc:hunter2@api.example.com"}], "paths":`},
		edit{"contract.yaml", "http://localhost", "http://docs:hunter3@localhost"})
	s.probe("P-00")
	if text := s.run("cat evidence/probe.json"); strings.Contains(text, "hunter") || !strings.Contains(text, "Idempotency-Key") {
		t.Errorf("want the operations and no password, got %s", text)
	}
}
