#!/bin/sh
# What `make test` runs: the tests of all modules, built as the command is. A test
# that needs more than Go and git skips and says how to get it; with EVCTL_STRICT=1
# a skip is a failure.
set -eu
sum=$(cd tests/tools && go tool -n gotestsum)
log=$(mktemp)
trap 'rm -f "$log" "$log.$$"' EXIT
fail=0
export RAPID_SEED="${RAPID_SEED:-1}" RAPID_CHECKS="${RAPID_CHECKS:-40}" # make laws draws far more, at random

run() { # TITLE MODULE ARGUMENT…
	echo "== $1"
	dir=$2
	shift 2
	(cd "$dir" && "$sum" --format pkgname --jsonfile "$log.$$" -- -vet=off "$@") || fail=1 # make check vets
	cat "$log.$$" >>"$log"
	rm -f "$log.$$"
}

go build -ldflags '-s -w' -o bin/evctl ./cmd/evctl
export EVCTL="$PWD/bin/evctl" # for package evctltest
run "the packages" . ./...
# The tag purego would do the same, but recompile all that imports package crypto.
run "as on processors without AVX2" . -tags evctl_purego ./envelope ./envelope/program
run "the command, beside peers and servers" tests -count=1 ./... # the test cache does not see the command change
run "the plugin" golangci ./...
run "the API check" tests/tools ./...

skipped=$(grep -c '"Action":"skip","Package":"[^"]*","Test"' "$log" || true)
echo "skipped tests: $skipped"
if [ "${EVCTL_STRICT:-}" = 1 ] && [ "$skipped" -gt 0 ]; then
	echo "EVCTL_STRICT=1: a skip is a failure" >&2
	fail=1
fi
exit "$fail"
