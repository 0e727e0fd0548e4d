package probe

import "strings"

const baselineID = "P-00"

// A test is a row of the catalogue, from which both the plan and the run are made.
type test struct {
	Test
	calls    int      // logical operations, each with its setup requests
	requests int      // the most requests of one run, without setup and throttling
	perValue int      // further requests for each further value of the request
	counts   bool     // a pass says that there was one effect
	replays  bool     // presumes that the service replays a completed request
	after    []string // a broken guarantee in one of these tests would explain a failure
	run      func(*trial)
	needs    func(*runner, *target) (Outcome, string) // why the test cannot run; may be nil
}

func catalog(rounds, otherKeys int) []test {
	return []test{
		{
			Test:  Test{ID: baselineID, Name: "baseline", Sends: "two operations with their own keys"},
			calls: 2, requests: 2, run: baseline,
		},
		{
			Test:  Test{ID: "P-10", Name: "missing key", Sends: "a request without a key, and one with an empty key"},
			calls: 3, requests: 3, run: missingKey,
		},
		{
			Test:  Test{ID: "P-13", Name: "expired key", Clause: "KEY-014", Sends: "a key older than the TTL, and one just inside it"},
			calls: 2, requests: 2, run: expiredKey, needs: needsTimedKeys,
		},
		{
			Test:  Test{ID: "P-01", Name: "replay", Clause: "REC-004", Sends: "a request, then the same again at once and after a pause"},
			calls: 1, requests: 5, counts: true, run: replay,
		},
		{
			Test:  Test{ID: "P-01b", Name: "replay, other trace", Sends: "a request, and the same with another request id, trace and user agent"},
			calls: 1, requests: 3, counts: true, replays: true, after: []string{"P-01"}, run: otherTrace,
		},
		{
			Test:  Test{ID: "P-02", Name: "replay marker", Clause: "REC-004", Sends: "a request twice"},
			calls: 1, requests: 3, replays: true, run: replayMarker,
		},
		{
			Test:  Test{ID: "P-03", Name: "same key, other value", Clause: "KEY-010", Sends: "a request, its key with each value changed in turn, and the request again"},
			calls: 2, requests: 6, perValue: 3, replays: true, run: otherValues, needs: needsValue,
		},
		{
			Test:  Test{ID: "P-07", Name: "endpoint scope", Clause: "KEY-008", Sends: "one key to two operations"},
			calls: 3, requests: 3, run: endpointScope, needs: needsOtherOperation,
		},
		{
			Test:  Test{ID: "P-07b", Name: "same key, other path", Clause: "KEY-010", Sends: "one key and body to two resources"},
			calls: 2, requests: 4, replays: true, run: otherPath, needs: needsPathParameter,
		},
		{
			Test:  Test{ID: "P-08", Name: "tenant scope", Clause: "KEY-008", Sends: "one tenant's key as another tenant, with the same request and with its own"},
			calls: 4, requests: 5, run: tenantScope, needs: needsOtherTenant,
		},
		{
			Test:  Test{ID: "P-09", Name: "stored refusal", Clause: "REC-004", Sends: "a request that is declined, twice"},
			calls: 1, requests: 3, replays: true, run: storedRefusal, needs: needsRefusal,
		},
		{
			Test:  Test{ID: "P-05", Name: "duplicate in flight", Clause: "REC-010", Sends: "a duplicate while the original is stalled, and one afterwards"},
			calls: 1, requests: 4, counts: true, replays: true, run: inFlight, needs: needsStall,
		},
		{
			Test:  Test{ID: "P-06", Name: "race", Clause: "REC-010", Sends: "two copies at the same instant and a third after a 409, with a new key in each round"},
			calls: rounds, requests: 3 * rounds, counts: true, run: race,
		},
		{
			Test:  Test{ID: "P-06b", Name: "race of two requests", Clause: "KEY-010", Sends: "one key with two different requests at the same instant"},
			calls: rounds, requests: 2 * rounds, replays: true, after: []string{"P-03", "P-06"}, run: raceChanged, needs: needsValue,
		},
		{
			Test:  Test{ID: "P-08b", Name: "race of two tenants", Clause: "KEY-008", Sends: "one key from two tenants at the same instant"},
			calls: 2 * (rounds + controlRounds), requests: 2 * (rounds + controlRounds), after: []string{"P-08"}, run: raceTenants, needs: needsOtherTenant,
		},
		{
			Test:  Test{ID: "P-16", Name: "lost response", Sends: "a request whose connection is closed at once, then retries"},
			calls: 1, requests: 1 + maxRetries, counts: true, replays: true, run: lostResponse,
		},
		{
			Test:  Test{ID: "P-18", Name: "unknown outcome", Clause: "DRV-003", Sends: "a request for which the vendor acts and then fails, then retries"},
			calls: 2, requests: 3 + maxRetries, replays: true, run: unknownOutcome, needs: needsVendor,
		},
		{
			Test:  Test{ID: "P-19", Name: "derived key", Clause: "DRV-003", Sends: "two operations, one of them retried after the vendor failed"},
			calls: 2, requests: 2 + maxRetries, run: derivedKey, needs: needsVendor,
		},
		{
			Test:  Test{ID: "P-23", Name: "deadline", Clause: "RTY-008", Sends: "a request whose call the vendor never answers"},
			calls: 1, requests: 1, run: deadline, needs: needsTimeout,
		},
		{
			Test:  Test{ID: "P-24", Name: "record with the effect", Clause: "REC-005", Sends: "operations, while the tables are read"},
			calls: rounds, requests: rounds, run: oneTransaction, needs: needsRecord,
		},
		outboxTest(rounds),
		{
			Test:  Test{ID: "P-26", Name: "metrics", Clause: "OBS-001", Sends: "a request, its repeat and its key with another value, each between two scrapes"},
			calls: 1, requests: 4, replays: true, run: counted, needs: needsMetrics,
		},
		{
			Test:  Test{ID: "P-22", Name: "key lengths", Sends: "two operations whose keys of 64 characters differ in the last one, and two whose keys of 16 differ in case"},
			calls: 6, requests: 6, run: keyLengths,
		},
		{
			Test:  Test{ID: "P-22b", Name: "same request, other key", Sends: "one request with two keys"},
			calls: 1, requests: 2, run: otherKey,
		},
		{
			Test:  Test{ID: "P-21", Name: "earlier key", Sends: "another operation, and after a pause the first request of the run again"},
			calls: 1, requests: 3, counts: true, replays: true, run: earlierKey,
		},
		{
			Test:  Test{ID: "P-20", Name: "replay after a restart", Sends: "a request twice, and again after the service is restarted"},
			calls: 1, requests: 5, counts: true, replays: true, run: afterRestart, needs: needsDurableRecords,
		},
		{
			Test:  Test{ID: "P-20b", Name: "change after a restart", Clause: "KEY-010", Sends: "a request twice, and after the service is restarted its key with changed requests"},
			calls: 2, requests: 8, perValue: 3, replays: true, run: changedAfterRestart, needs: needsDurableFingerprints,
		},
		{
			Test:  Test{ID: "P-17", Name: "takeover after a crash", Clause: "DRV-003", Sends: "a request during which the service is restarted, then retries"},
			calls: 2, requests: 3 + maxRetries, replays: true, run: takeover, needs: needsVendorAndRestart,
		},
		{
			Test:  Test{ID: "P-27", Name: "crash in flight", Sends: "a series of operations during which the service is restarted, then retries of the interrupted ones"},
			calls: crashCalls, requests: crashCalls + crashRetried*maxRetries, counts: true, replays: true,
			after: []string{"P-06", "P-20", "P-21"}, run: crashInFlight, needs: needsLocalEffect,
		},
		{
			Test:  Test{ID: "P-28", Name: "late effect", Sends: "nothing if the earlier repeats can be counted again, and else a request twice"},
			calls: 1, requests: 3, replays: true, run: lateEffects, needs: needsCounter,
		},
		{
			Test:  Test{ID: "P-03b", Name: "large integer", Clause: "KEY-010", Sends: "a request with 2^53+1 in place of an integer, and its key with 2^53"},
			calls: largeTries + 1, requests: largeTries + 4, replays: true, after: []string{"P-03"}, run: largeInteger, needs: needsValue,
		},
		{
			Test:  Test{ID: "P-21b", Name: "many other keys", Sends: "a request, many operations with other keys, and the request again"},
			calls: 1 + otherKeys, requests: 3 + otherKeys, counts: true, replays: true, after: []string{"P-01", "P-21"}, run: manyKeys, needs: needsOtherKeys,
		},
	}
}

func outboxTest(rounds int) test {
	return test{
		Test:  Test{ID: "P-25", Name: "event with the effect", Clause: "OBX-001", Sends: "operations or events, while the tables are read"},
		calls: rounds, requests: rounds, run: throughOutbox, needs: needsOutbox,
	}
}

// Tests lists the tests of an operation in the order in which they run.
func Tests() []Test { return describe(catalog(DefaultRounds, DefaultOtherKeys)) }

// ConsumerTests lists those of a consumer.
func ConsumerTests() []Test { return describe(consumerCatalog(DefaultRounds)) }

func describe(catalog []test) (tests []Test) {
	for _, t := range catalog {
		tests = append(tests, t.Test)
	}
	return tests
}

func when(condition bool, outcome Outcome, reason string) (Outcome, string) {
	if condition {
		return outcome, reason
	}
	return "", ""
}

func needsTimedKeys(_ *runner, o *target) (Outcome, string) {
	return when(o.OpaqueKeys, Inconclusive, "an opaque key does not show its age, so the probe cannot make an expired one")
}

func needsValue(_ *runner, o *target) (Outcome, string) {
	return when(o.values == 0, Skipped, "the operation has no value to change in its body or query")
}

func needsOtherOperation(r *runner, o *target) (Outcome, string) {
	return when(len(r.others(o)) == 0, Skipped, "needs a second operation")
}

func needsPathParameter(_ *runner, o *target) (Outcome, string) {
	return when(!o.namesResource(), Skipped, "the path has no placeholder")
}

func (o *Operation) namesResource() bool {
	path, _, _ := strings.Cut(o.URL, "?")
	return strings.Contains(path, "{{")
}

func needsOtherTenant(r *runner, _ *target) (Outcome, string) {
	if r.Identity.Secret == "" && r.OtherIdentity.Secret == "" {
		return Skipped, "the probe has no credentials, so it knows no tenants"
	}
	return when(r.OtherIdentity.Secret == "", Inconclusive, "needs the credential of a second tenant")
}

// mayCallVendor is true until P-00 has shown that the operation does not call the stub.
func (r *runner) mayCallVendor(o *target) bool {
	return r.Stub != "" && (!o.works || o.vendorEffects > 0)
}

func needsRefusal(r *runner, o *target) (Outcome, string) {
	return when(o.BusinessError == "" && !r.mayCallVendor(o), Skipped, "needs a body that gets a business error, or a call to the vendor stub")
}

func needsStall(r *runner, o *target) (Outcome, string) {
	return when(len(o.StallHeader) == 0 && !r.mayCallVendor(o), Inconclusive, "needs a stall header, or a call to the vendor stub")
}

func needsVendor(r *runner, o *target) (Outcome, string) {
	switch {
	case r.Stub == "":
		return Inconclusive, "needs the vendor stub"
	case r.mayCallVendor(o):
		return "", ""
	}
	for _, other := range r.targets {
		if other.vendorEffects > 0 {
			return Skipped, "the operation does not call the vendor"
		}
	}
	return Inconclusive, "no operation called the vendor stub; point the service's vendor URL at it"
}

func needsTimeout(r *runner, o *target) (Outcome, string) {
	if o.Calls > 1 {
		return Skipped, "the stub can stall only the first of several calls; list the SARIF of an analyzer that checks RTY-008"
	}
	return when(o.Timeout == 0 || !r.mayCallVendor(o), Skipped, "needs the operation's timeout in the contract, and a call to the vendor stub")
}

func needsVendorAndRestart(r *runner, o *target) (Outcome, string) {
	if outcome, reason := needsVendor(r, o); outcome != "" {
		return outcome, reason
	}
	return r.needsRestart()
}

func needsDurableRecords(r *runner, o *target) (Outcome, string) {
	if o.BestEffort {
		return Skipped, "the operation is declared best-effort"
	}
	return r.needsRestart()
}

func needsDurableFingerprints(r *runner, o *target) (Outcome, string) {
	if o.values == 0 && !o.namesResource() {
		return Skipped, "the operation has no value to change in its path, body or query"
	}
	if outcome, reason := needsDurableRecords(r, o); outcome != "" {
		return outcome, reason
	}
	failed := o.outcomes["P-03"].Outcome == Fail || o.outcomes["P-07b"].Outcome == Fail
	return when(failed, Inconclusive, "a changed request is not refused with 422 even without a restart")
}

// needsLocalEffect leaves to P-17 an operation that calls the vendor stub, with which a crash needs no luck.
func needsLocalEffect(r *runner, o *target) (Outcome, string) {
	if o.vendorEffects > 0 || o.CallsVendor {
		return Skipped, "the operation has a side effect in another system, so P-17 tests a crash"
	}
	return needsDurableRecords(r, o)
}

func needsCounter(_ *runner, o *target) (Outcome, string) {
	return when(!o.Counter.set(), Skipped, "needs a counter of effects")
}

func needsOtherKeys(r *runner, o *target) (Outcome, string) {
	switch {
	case o.BestEffort:
		return Skipped, "the operation is declared best-effort"
	case o.lag > 0 && !o.separate:
		return Skipped, "the counter would take the late effects of other operations for a second one; put {{ref}} in it"
	}
	return when(r.OtherKeys == 0, Skipped, "no other keys are allowed")
}

func (r *runner) needsRestart() (Outcome, string) {
	return when(r.Restart == nil, Inconclusive, "needs a restart command")
}
