#!/bin/sh
# What `make race` runs: the packages that start goroutines, under the race detector.
set -eu
set --
for dir in $(go list ./... | sed "s|^$(go list -m)|.|"); do
	! grep -qE '^[[:space:]]*go [[:alnum:].]+\(|\.Go\(' "$dir"/*.go || set -- "$@" "$dir"
done

# The engine's budget has a clock, so the tests that spend all of it are skipped. So are
# the incidents, which start no goroutine that other tests do not.
CGO_ENABLED=1 go test -race -skip '^Test(Budget|HostileSchemas|Incidents|ValuesOfOneEnumLeaveRoomForOtherReasons|.*PathsThatDouble)$' "$@"
