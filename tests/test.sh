#!/bin/sh
# What `make test` (short), `make test-all` (all) and `make race` (race) run. A test that
# needs more than Go and git skips and says how to get it; with EVCTL_STRICT=1 a skip is a
# failure. The argument race-build only compiles what `make race` needs.
set -eu
sum=$(cd tests/support/tools && go tool -n gotestsum)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
fail=0
export RAPID_SEED="${RAPID_SEED:-1}" RAPID_CHECKS="${RAPID_CHECKS:-40}" # make laws draws far more, at random
export EVCTL="$work/evctl"                                              # for package evctltest
export GOGC=400                                                         # for the compiler, the linker and the tests
test_env=

run() { # TITLE MODULE ARGUMENT…
	echo "== $1"
	title=$1 dir=$2 start=$(date +%s)
	shift 2
	launcher="env $test_env"
	[ "$dir" = . ] || launcher="env -u GOGC $test_env" # the command must choose its own setting, as for users
	(cd "$dir" && "$sum" --format pkgname --jsonfile "$work/last" -- -vet=off -timeout 45m -exec "$launcher" "$@") || fail=1 # make check vets
	cat "$work/last" >>"$work/log"
	rm -f "$work/last"
	printf '%6d s  %s\n' $(($(date +%s) - start)) "$title" >>"$work/stages"
}

print_times() {
	echo "== the slowest packages, without building"
	sed -nE 's/.*"Action":"(pass|fail)","Package":"([^"]*)","Elapsed":([0-9]+).*/\3 \2/p' "$work/log" |
		sort -rn | awk 'NR <= 20 { printf "%6d s  %s\n", $1, $2 }'
	echo "== the stages"
	cat "$work/stages"
}

# Only `make test-all` runs these tests. The first ones spend the engine's whole budget, which has
# a clock. The others take long, and start no goroutine that other tests do not.
clocked='Budget|HostileSchemas|ValuesOfOneEnumLeaveRoomForOtherReasons|.*PathsThatDouble'
long='Incidents|KeyOfRoutes|ReadsBack100000Entries|HugeLinesAreNotHeld|ValidatorAgreesWithChecker|DecimalsAgreeWithFractions|SIMDScanChangesNoVerdict'

# The packages of the four uses, and those that run the rules' archives. The list is short
# because linking a test binary often costs more than its tests.
short_packages='. ./cmd/evctl ./internal/git
	./ci ./ci/adopt ./ci/baseline ./ci/config ./ci/report ./ci/dashboard ./ci/inventory ./ci/tally
	./compat ./compat/avro ./compat/jsonschema ./compat/protobuf ./registry ./registry/dir ./lint
	./envelope ./envelope/rules ./envelope/program ./envelope/avro ./envelope/protobuf ./envelope/wire
	./contracts ./contracts/rules ./contracts/exceptions ./contracts/exceptions/rules'

# The scripts in tests/gate/cli/testdata that play the four uses.
short_scripts='init|check|check-output|accept|baseline|lint|lint-changed|hook|lint-hook|bundle|validate|exceptions.*|report'

# shellcheck disable=SC2086 # a list of packages
short() {
	export EVCTL_TEST_SAMPLE=1
	go build -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl
	large='Large|LockOf100000Versions|HostileSizes|FocusReportsWhatAFullRunReports|ASettledBreakStaysSettled'
	run "the four uses and every rule" . -skip "^Test($clocked|$long|$large)\$" $short_packages
	run "the command" tests -count=1 -run "^TestScripts\$/^($short_scripts)\$" ./gate/cli
}

print_left_out() {
	cat <<-END
		== left out
		- four in five of the gate's scenarios, most scripts of the command, and tests of size
		- the library on PostgreSQL, the servers, the probe, archive and replay
		- remote registries, lint for Java, Kotlin and Python, and most internal packages' own tests
		- the tests of earlier releases, guides and packages, and those beside other programs
		To run everything: make test-all
	END
}

# The tests of all modules, built as the command is.
all() {
	go build -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl
	run "the packages" . ./...
	# The tag purego would do the same, but recompile all that imports package crypto.
	run "as on processors without AVX2" . -tags evctl_purego ./envelope ./envelope/program ./envelope/rules
	# The test cache does not see the command change. These tests often wait, so one more package runs at a time.
	run "the command, beside peers and servers" tests -count=1 -p $(($(getconf _NPROCESSORS_ONLN) + 1)) ./...
	run "the recipes for frameworks" tests/services/frameworks ./...
	run "the recipes for Kafka clients" tests/validation/producers -count=1 ./...
	run "the plugin" golangci ./...
	run "the packaging" packaging ./...
	run "the API check" tests/support/tools ./...
	unset CGO_ENABLED # go then enables cgo if it finds a C compiler; without one, the test skips
	run "the recipe for confluent-kafka-go" tests/validation/producers/confluent -count=1 ./...
}

# select_for_race sets what runs under the race detector:
#   whole   all tests of the library, the servers, the probe, the gate, and each package that starts a goroutine
#   partly  the packages in which only test files start goroutines, and in names, the tests of those files
#   peers   the packages of the module tests
select_for_race() {
	whole=$(go list ./pavedroad/... ./envelope/serve ./envelope/httpguard ./registry/server/... ./internal/app/serve \
		./internal/rfc/probe ./internal/app/probe ./ci ./ci/internal/... ./ci/registrypage)
	peers='./services/pavedroad/... ./validation/franz ./validation/clients ./schemas/server/... ./services/probe'
	partly='' names=''
	module=$(go list -m)
	for package in $(go list ./... | grep -vxF "$whole"); do
		files=$(grep -lE '^[[:space:]]*go [[:alnum:].]+\(|\.Go\(' ".${package#"$module"}"/*.go) || continue
		tests=$(echo "$files" | xargs sed -nE 's/^func ((Test|Fuzz)[[:alnum:]_]*)\(.*/|\1/p' | tr -d '\n')
		if [ -z "$tests" ] || echo "$files" | grep -qv '_test\.go$'; then
			whole="$whole $package"
		else
			partly="$partly $package" names=$names$tests
		fi
	done
	names=${names#|}
}

# shellcheck disable=SC2086 # lists of packages
build_race() {
	export CGO_ENABLED=1
	select_for_race
	go list -race -export -test ./cmd/evctl $whole $partly >/dev/null
	go -C tests list -race -export -test $peers >/dev/null
}

# Only the command reaches the goroutines of archive and replay. The tests themselves need no
# detector, so they use the packages that `make test-all` has compiled.
race_topic_commands() {
	export CGO_ENABLED=0
	set -- CopiesWhatIsNew GroupSharesPartitions ArchiveThenTopic StatusOfPartitionsWithoutRecords
	run "archive and replay, under the race detector" tests -count=1 -run "^Test($(echo "$*" | tr ' ' '|'))\$" ./services/archive ./services/replay
	for name; do
		grep -q "\"Test\":\"Test$name\"" "$work/log" || { echo "Test$name did not run" >&2 && fail=1; }
	done
}

# The command that the tests start has the detector too.
# shellcheck disable=SC2086 # lists of packages
race() {
	export CGO_ENABLED=1 EVCTL_TEST_SAMPLE=1
	# Reports go to files, since a test may kill a process or ignore its output.
	export GORACE="log_path=$work/race atexit_sleep_ms=0"
	go build -race -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl

	select_for_race
	# Without cgo, the go commands that tests run find their packages in the build cache.
	test_env=CGO_ENABLED=0
	skip="^Test($clocked|$long)\$"
	run "concurrent packages, under the race detector" . -race -skip "$skip" $whole
	run "concurrent tests of other packages, under the race detector" . -race -skip "$skip" -run "^($names)\$" $partly
	run "beside peers and servers, under the race detector" tests -race -count=1 $peers
	race_topic_commands

	for report in "$work"/race.*; do
		[ ! -e "$report" ] || { cat "$report" >&2 && fail=1; }
	done
}

case ${1:-} in
short) short ;;
all) all ;;
race) race ;;
race-build)
	build_race
	exit
	;;
*) echo "usage: $0 short | all | race | race-build" >&2 && exit 2 ;;
esac

print_times
skipped=$(grep -c '"Action":"skip","Package":"[^"]*","Test"' "$work/log" || true)
echo "skipped tests: $skipped"
if [ "${EVCTL_STRICT:-}" = 1 ] && [ "$skipped" -gt 0 ]; then
	echo "EVCTL_STRICT=1: a skip is a failure" >&2
	fail=1
fi
[ "$1" != short ] || print_left_out
exit "$fail"
