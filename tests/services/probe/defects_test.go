package probe

// A defect is one way in which a server breaks the standard.
type defect string

const (
	noFingerprint         defect = "no fingerprint"
	noPathInFingerprint   defect = "no path in the fingerprint"
	noQueryInFingerprint  defect = "no query in the fingerprint"
	noPayeeInFingerprint  defect = "no nested value in the fingerprint"
	recordsInMemory       defect = "records in memory"
	fingerprintsInMemory  defect = "fingerprints in memory"
	bodiesInMemory        defect = "response bodies in memory"
	oldBodiesDropped      defect = "only the latest response bodies kept"
	requestAsKey          defect = "an equal request replayed under a new key"
	requestAsKeyUnmarked  defect = "an equal request dropped under a new key"
	noLongKeys            defect = "keys of over 36 characters refused"
	noShortKeys           defect = "keys of under 32 characters refused"
	crashForMismatch      defect = "500 for a mismatch"
	crashForMissingKey    defect = "500 for a missing key"
	shortRetention        defect = "only the latest records kept"
	cutKey                defect = "key cut at 36 characters"
	replayRunsHandler     defect = "a replay runs the handler"
	conflictForMismatch   defect = "409 for a mismatch"
	noEndpointInScope     defect = "no endpoint in the scope"
	noTenantInScope       defect = "no tenant in the scope"
	rawPathInScope        defect = "raw path in the scope"
	reserialisedBody      defect = "re-serialised body"
	noMarkerOnErrors      defect = "no replay marker on a 4xx"
	noRetryAfter          defect = "no Retry-After"
	clientErrorNotStored  defect = "4xx not stored"
	serverErrorStored     defect = "503 stored as final"
	internalErrorStored   defect = "500 stored as final"
	releaseAfterEffect    defect = "key released after the effect"
	releaseOnDisconnect   defect = "key released when the client goes away"
	noLease               defect = "no lease"
	noExpiry              defect = "expired key accepted"
	keyOptional           defect = "missing key accepted"
	checkThenInsert       defect = "check, then insert"
	processLock           defect = "in-process lock"
	noVendorKey           defect = "no vendor key"
	randomVendorKey       defect = "random vendor key"
	constantVendorKey     defect = "constant vendor key"
	replayQueuesEffect    defect = "a replay queues the effect"
	effectBeforeRecord    defect = "the effect commits before the record"
	noFingerprintInFlight defect = "no fingerprint while the request runs"
	noTenantInLock        defect = "no tenant in the lock of a running key"
	traceInFingerprint    defect = "the trace in the fingerprint"
	foldedKey             defect = "the case of a key ignored"
	foldedValue           defect = "the case of a value ignored in the fingerprint"
	hexKeys               defect = "only hexadecimal keys accepted"
	sortedArrays          defect = "arrays sorted in the fingerprint"
	releaseOnConflict     defect = "key released by a 409"
	boundedStore          defect = "a store of 100 records"
)

// A mutant is a server and the exact set of tests that it must fail.
type mutant struct {
	config
	fails string
}

// mutants takes its sets from what each test requires, not from what the probe reports.
func mutants() []mutant {
	return []mutant{
		{config{defect: noFingerprint}, "P-03 P-07b"},
		{config{defect: noPathInFingerprint}, "P-07b"},
		{config{defect: noQueryInFingerprint}, "P-03"},
		{config{defect: noPayeeInFingerprint}, "P-03"},
		{config{defect: recordsInMemory}, "P-17 P-20 P-20b"},
		{config{defect: fingerprintsInMemory}, "P-20b"},
		{config{defect: bodiesInMemory}, "P-20"},
		{config{defect: oldBodiesDropped}, "P-21"},
		{config{defect: requestAsKey}, "P-22b"},
		{config{defect: requestAsKeyUnmarked}, "P-22b"},
		{config{defect: noLongKeys}, "P-22"},
		{config{defect: noShortKeys}, "P-22"},
		{config{defect: crashForMismatch}, "P-03 P-07b"},
		{config{defect: crashForMissingKey}, "P-10"},
		{config{defect: shortRetention}, "P-21"},
		{config{defect: cutKey}, "P-22"},
		{config{defect: replayRunsHandler}, "P-01"},
		{config{defect: replayRunsHandler, lag: lag}, "P-01"},
		{config{defect: conflictForMismatch}, "P-03 P-03b P-07b"},
		{config{defect: noEndpointInScope}, "P-07"},
		{config{defect: noTenantInScope}, "P-08"},
		{config{defect: rawPathInScope}, "P-07b"},
		{config{defect: reserialisedBody}, "P-01 P-09 P-20 P-21"},
		{config{defect: noMarkerOnErrors}, "P-09"},
		{config{defect: noRetryAfter}, "P-05 P-06"},
		{config{defect: clientErrorNotStored}, "P-09"},
		{config{defect: serverErrorStored}, "P-18"}, // row 15 of the incidents
		{config{defect: internalErrorStored}, "P-18"},
		{config{defect: releaseAfterEffect}, "P-18 P-19"},
		{config{defect: releaseOnDisconnect}, "P-16"},
		{config{defect: noLease}, "P-17 P-27"},
		{config{defect: noExpiry}, "P-13"},
		{config{defect: keyOptional}, "P-10"},
		{config{defect: checkThenInsert, gap: work}, "P-06"},
		{config{defect: processLock, gap: work, replicas: 2}, "P-06"},
		{config{defect: noVendorKey}, "P-17 P-18 P-19"},
		{config{defect: randomVendorKey}, "P-17 P-18 P-19"},
		{config{defect: constantVendorKey}, "P-19"},
		{config{defect: replayQueuesEffect}, "P-28"},
		{config{defect: effectBeforeRecord}, "P-17 P-27"},
		{config{defect: noFingerprintInFlight}, "P-06b"},
		{config{defect: noTenantInLock}, "P-08b"},
		{config{defect: traceInFingerprint}, "P-01b"},
		{config{defect: foldedKey}, "P-22"},
		{config{defect: hexKeys}, "P-22"},
		{config{defect: foldedValue}, "P-03"},
		{config{defect: sortedArrays}, "P-03"},
		{config{defect: releaseOnConflict}, "P-06"},
		{config{defect: boundedStore}, "P-21b"},
	}
}
