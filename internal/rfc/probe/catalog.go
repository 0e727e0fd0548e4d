package probe

import "strings"

const baselineID = "P-00"

// A test is a row of the catalogue, from which both the plan and the run are made.
type test struct {
	Test
	calls    int  // logical operations, each with its setup requests
	requests int  // the most requests of one run, without setup and throttling
	replays  bool // presumes that the service replays a completed request
	run      func(*trial)
	needs    func(*runner, *target) (Outcome, string) // why the test cannot run; may be nil
}

func catalog(rounds int) []test {
	return []test{
		{Test{baselineID, "baseline", "", "two operations with their own keys"}, 2, 2, false, baseline, nil},
		{Test{"P-10", "missing key", "", "a request without a key, and one with an empty key"}, 2, 2, false, missingKey, nil},
		{Test{"P-13", "expired key", "KEY-014", "a key older than the TTL, and one just inside it"}, 2, 2, false, expiredKey, needsTimedKeys},
		{Test{"P-01", "replay", "REC-004", "a request, then the same again at once and after a pause"}, 1, 5, false, replay, nil},
		{Test{"P-02", "replay marker", "REC-004", "a request twice"}, 1, 3, true, replayMarker, nil},
		{Test{"P-03", "same key, other body", "KEY-010", "a request, its key with a changed body, and the request again"}, 2, 6, true, otherBody, needsBody},
		{Test{"P-07", "endpoint scope", "KEY-008", "one key to two operations"}, 3, 3, true, endpointScope, needsOtherOperation},
		{Test{"P-07b", "same key, other path", "KEY-010", "one key and body to two resources"}, 2, 4, true, otherPath, needsPathParameter},
		{Test{"P-08", "tenant scope", "KEY-008", "one tenant's key as another tenant, with the same request and with its own"}, 4, 5, true, tenantScope, needsOtherTenant},
		{Test{"P-09", "stored refusal", "REC-004", "a request that is declined, twice"}, 1, 3, true, storedRefusal, needsRefusal},
		{Test{"P-05", "duplicate in flight", "REC-010", "a duplicate while the original is stalled, and one afterwards"}, 1, 4, true, inFlight, needsStall},
		{Test{"P-06", "race", "REC-010", "two copies at the same instant, with a new key in each round"}, rounds, 2 * rounds, true, race, nil},
		{Test{"P-16", "lost response", "", "a request whose connection is closed at once, then retries"}, 1, 1 + maxRetries, true, lostResponse, nil},
		{Test{"P-18", "unknown outcome", "DRV-003", "a request for which the vendor acts and then fails, then retries"}, 2, 3 + maxRetries, true, unknownOutcome, needsVendor},
		{Test{"P-19", "derived key", "DRV-003", "two operations, one of them retried after the vendor failed"}, 2, 2 + maxRetries, false, derivedKey, needsVendor},
		{Test{"P-17", "takeover after a crash", "DRV-003", "a request during which the service is restarted, then retries"}, 2, 3 + maxRetries, true, takeover, needsRestart},
	}
}

// Tests lists the tests in the order in which they run.
func Tests() []Test {
	var tests []Test
	for _, t := range catalog(DefaultRounds) {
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

func needsBody(_ *runner, o *target) (Outcome, string) {
	body := strings.TrimSpace(o.Body)
	return when(body == "" || body == "{}", Skipped, "the operation has no body to change")
}

func needsOtherOperation(r *runner, o *target) (Outcome, string) {
	return when(len(r.others(o)) == 0, Skipped, "needs a second operation")
}

func needsPathParameter(_ *runner, o *target) (Outcome, string) {
	path, _, _ := strings.Cut(o.URL, "?")
	return when(!strings.Contains(path, "{{"), Skipped, "the path has no placeholder")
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

func needsRestart(r *runner, o *target) (Outcome, string) {
	if outcome, reason := needsVendor(r, o); outcome != "" {
		return outcome, reason
	}
	return when(r.Restart == nil, Inconclusive, "needs a restart command")
}
