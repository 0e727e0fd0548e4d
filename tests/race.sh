#!/bin/sh
# Prints the arguments of `go test -race`: the packages that start goroutines. Without
# the argument "all" it leaves out those that take minutes to compile or to run there.
set -eu
slow='^\./(ci|cmd/evctl|compat/jsonschema|internal/app/.*|internal/kafka|registry/glue|registry/server.*)$'
[ "${1:-}" != all ] || slow='^$'

# The engine's budget has a clock, so the tests that spend all of it are skipped. So are
# the incidents, which start no goroutine that other tests do not.
echo '-skip ^Test(Budget|HostileSchemas|Incidents|ValuesOfOneEnumLeaveRoomForOtherReasons|.*PathsThatDouble)$'
for dir in $(go list ./... | sed "s|^$(go list -m)|.|" | grep -vE "$slow"); do
	! grep -qE '^[[:space:]]*go [[:alnum:].]+\(|\.Go\(' "$dir"/*.go || echo "$dir"
done
