#!/bin/sh
# What `make test` runs, and with the argument race, `make race`. A test that needs
# more than Go and git skips and says how to get it; with EVCTL_STRICT=1 a skip is a
# failure.
set -eu
sum=$(cd tests/tools && go tool -n gotestsum)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
fail=0
export RAPID_SEED="${RAPID_SEED:-1}" RAPID_CHECKS="${RAPID_CHECKS:-40}" # make laws draws far more, at random
export EVCTL="$work/evctl"                                              # for package evctltest

run() { # TITLE MODULE ARGUMENT…
	echo "== $1"
	dir=$2
	shift 2
	(cd "$dir" && "$sum" --format pkgname --jsonfile "$work/last" -- -vet=off -timeout 20m "$@") || fail=1 # make check vets
	cat "$work/last" >>"$work/log"
	rm -f "$work/last"
}

# The tests of all modules, built as the command is.
all() {
	go build -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl
	run "the packages" . ./...
	# The tag purego would do the same, but recompile all that imports package crypto.
	run "as on processors without AVX2" . -tags evctl_purego ./envelope ./envelope/program
	run "the command, beside peers and servers" tests -count=1 ./... # the test cache does not see the command change
	run "the recipes for frameworks" tests/frameworks ./...
	run "the recipes for Kafka clients" tests/producers -count=1 ./...
	run "the plugin" golangci ./...
	run "the API check" tests/tools ./...
	unset CGO_ENABLED # go then enables cgo if it finds a C compiler; without one, the test skips
	run "the recipe for confluent-kafka-go" tests/producers/confluent -count=1 ./...
}

# The library, the servers, the probe, the gate and every other package that starts a
# goroutine. The command that the tests start has the detector too.
race() {
	export CGO_ENABLED=1
	# Reports go to files, since a test may kill a process or ignore its output.
	export GORACE="log_path=$work/race atexit_sleep_ms=0"
	go build -race -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl

	set -- ./pavedroad/... ./envelope/serve ./envelope/httpguard ./registry/server/... ./internal/app/serve ./internal/rfc/probe ./internal/app/probe ./ci/...
	for package in $(go list ./... | sed "s|^$(go list -m)|.|"); do
		! grep -qE '^[[:space:]]*go [[:alnum:].]+\(|\.Go\(' "$package"/*.go || set -- "$@" "$package"
	done
	# The engine's budget has a clock, so the tests that spend all of it are left to `make test`.
	clocked='Budget|HostileSchemas|ValuesOfOneEnumLeaveRoomForOtherReasons|.*PathsThatDouble'
	# So are these, which take minutes here and start no goroutine that other tests do not.
	long='Incidents|ReadsBack100000Entries|HugeLinesAreNotHeld|ValidatorAgreesWithChecker|DecimalsAgreeWithFractions|SIMDScanChangesNoVerdict'
	# Without cgo, the go commands that tests run find their packages in the build cache.
	pure='env CGO_ENABLED=0'
	run "the packages, under the race detector" . -race -exec "$pure" -skip "^Test($clocked|$long)\$" "$@"
	run "beside peers and servers, under the race detector" tests -race -exec "$pure" -count=1 \
		./pavedroad/... ./franz ./clients ./server/... ./probe

	for report in "$work"/race.*; do
		[ ! -e "$report" ] || { cat "$report" >&2 && fail=1; }
	done
}

case ${1:-all} in
all) all ;;
race) race ;;
*) echo "usage: $0 [race]" >&2 && exit 2 ;;
esac

skipped=$(grep -c '"Action":"skip","Package":"[^"]*","Test"' "$work/log" || true)
echo "skipped tests: $skipped"
if [ "${EVCTL_STRICT:-}" = 1 ] && [ "$skipped" -gt 0 ]; then
	echo "EVCTL_STRICT=1: a skip is a failure" >&2
	fail=1
fi
exit "$fail"
