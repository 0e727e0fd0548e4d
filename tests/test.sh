#!/bin/sh
# What `make test` (short), `make test-rest` (rest), `make test-all` (all) and `make race` (race) run.
# The argument race-build only compiles what `make race` needs.
#
# A test that needs more than Go and git skips and says how to get it; with EVCTL_STRICT=1 a skip is a failure.
# If EVCTL_TEST_PASSED names a folder, the packages that pass are recorded there, and do not run again.
set -eu
sum=$(cd tests/support/tools && go tool -n gotestsum)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
passed=${EVCTL_TEST_PASSED:-$work}
touch "$work/stages" "$work/none.json"
export RAPID_SEED="${RAPID_SEED:-1}" RAPID_CHECKS="${RAPID_CHECKS:-40}" # make laws draws far more, at random
export EVCTL="$work/evctl"                                              # for package evctltest
export GOGC=400                                                         # for the compiler, the linker and the tests
export EVCTL_CACHE="$work/cache"                                        # shared by the tests, and by no other run
test_env=

# packages_with EVENT LOG prints the packages of the matching events in a log of go test.
packages_with() { grep "$1" "$2" | sed 's/.*"Package":"\([^"]*\)".*/\1/'; }
package_passed='"Action":"pass","Package":"[^"]*","Elapsed"'
test_skipped='"Action":"skip","Package":"[^"]*","Test"'

# without LIST copies the lines of its input that are not in a list of words.
without() { LIST=$1 awk 'BEGIN { for (i = split(ENVIRON["LIST"], words); i > 0; i--) listed[words[i]] } !($0 in listed)'; }

# run TITLE MODULE PACKAGES [FLAG…] tests packages. Each call has a title of its own.
# Go's test cache is off, since it sees neither the date nor what child processes read.
# shellcheck disable=SC2086 # lists of packages
run() (
	title=$1 dir=$2 patterns=$3 log="$work/$1.json" record="$passed/$1.packages" start=$(date +%s) outcome=passed
	shift 3
	cd "$dir"
	touch "$record" "$log"
	packages=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' $patterns) || outcome=FAILED
	packages=$(echo "$packages" | without "$(cat "$record")")
	if [ -n "$packages" ]; then
		echo "== $title"
		launcher="env $test_env"
		[ "$dir" = . ] || launcher="env -u GOGC $test_env" # the command must choose its own setting, as for users
		"$sum" --format pkgname --jsonfile "$log" -- -count=1 -vet=off -timeout 45m -exec "$launcher" "$@" $packages || outcome=FAILED # make check vets
		# A race report of a child process names no package, so no package counts as passed beside one.
		has_race_reports || packages_with "$package_passed" "$log" | without "$(packages_with "$test_skipped" "$log")" >>"$record"
	fi
	printf '%s %5d s  %s\n' "$outcome" $(($(date +%s) - start)) "$title" >>"$work/stages"
)

has_race_reports() { ls "$work"/race.* >/dev/null 2>&1; }

# side_by_side FUNCTION FUNCTION runs both, since many tests wait for servers.
# Unlike a background job, both sides of a pipe get the terminal's interrupt.
side_by_side() {
	{ { "$1" >&3; echo finished; } | { "$2" </dev/null; grep -q finished; }; } 3>&1
}

print_times() {
	echo "== the slowest packages, without building"
	sed -nE 's/.*"Action":"(pass|fail)","Package":"([^"]*)","Elapsed":([0-9]+).*/\3 \2/p' "$work"/*.json |
		sort -rn | awk 'NR <= 20 { printf "%6d s  %s\n", $1, $2 }'
	echo "== the stages"
	cat "$work/stages"
}

# Neither `make test` nor `make race` runs these tests. The first ones spend the engine's whole budget.
# The others take long, and start no goroutine that other tests do not.
clocked='Budget|HostileSchemas|ValuesOfOneEnumLeaveRoomForOtherReasons|.*PathsThatDouble'
long='Incidents|KeyOfRoutes|ReadsBack100000Entries|HugeLinesAreNotHeld|ValidatorAgreesWithChecker|DecimalsAgreeWithFractions|SIMDScanChangesNoVerdict'

# The tests of short_packages that `make test` leaves out.
slow="$clocked|$long|Large|LockOf100000Versions|HostileSizes|FocusReportsWhatAFullRunReports|ASettledBreakStaysSettled"

# The packages of the four uses, and those that run the rules' archives. The list is short
# because linking a test binary often costs more than its tests.
short_packages='. ./cmd/evctl ./internal/git
	./ci ./ci/adopt ./ci/baseline ./ci/config ./ci/report ./ci/dashboard ./ci/inventory ./ci/tally
	./compat ./compat/avro ./compat/jsonschema ./compat/protobuf ./registry ./registry/dir ./lint
	./envelope ./envelope/rules ./envelope/program ./envelope/avro ./envelope/protobuf ./envelope/wire
	./contracts ./contracts/rules ./contracts/exceptions ./contracts/exceptions/rules'

# The scripts in tests/gate/cli/testdata that play the four uses.
short_scripts='init|check|check-output|accept|baseline|lint|lint-changed|hook|lint-hook|bundle|validate|exceptions.*|report'

build() { go build "$@" -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl; }

short() {
	run "the four uses and every rule" . "$short_packages" -skip "^Test($slow)\$"
	run "the command" tests ./gate/cli -run "^TestScripts\$/^($short_scripts)\$"
}

print_left_out() {
	echo "== left out"
	[ "$EVCTL_TEST_SAMPLE" != 1 ] || echo "- four in five of the gate's scenarios"
	cat <<-END
		- most scripts of the command, and tests of size
		- the library on PostgreSQL, the servers, the probe, archive and replay
		- remote registries, lint for Java, Kotlin and Python, and most internal packages' own tests
		- the tests of earlier releases, guides and packages, and those beside other programs
		To run everything: make test-all
	END
}

# rest runs each test that short does not start.
rest() {
	side_by_side rest_of_packages rest_of_command
	# These tests race real leases of half a second, so no other package runs beside them.
	run "the probe" tests ./services/probe
}

# shellcheck disable=SC2086 # a list of packages
rest_of_packages() {
	with_slow_tests=$(for package in $short_packages; do ! grep -qsE "^func Test($slow)\(" "$package"/*_test.go || echo "$package"; done)
	run "the slow tests of the four uses" . "$with_slow_tests" -run "^Test($slow)\$"
	run "the other packages" . "$(go list -e ./... | without "$(go list -e $short_packages)")"
	# The tag purego would do the same, but recompile all that imports package crypto.
	run "as on processors without AVX2" . './envelope ./envelope/program ./envelope/rules' -tags evctl_purego
	run "the other scripts of the command" tests ./gate/cli -skip "^TestScripts\$/^($short_scripts)\$"
	run "the recipes for frameworks" tests/services/frameworks ./...
	run "the recipes for Kafka clients" tests/validation/producers ./...
	run "the plugin" golangci ./...
	run "the packaging" packaging ./...
	run "the API check" tests/support/tools ./...
	unset CGO_ENABLED # go then enables cgo if it finds a C compiler; without one, the test skips
	run "the recipe for confluent-kafka-go" tests/validation/producers/confluent ./...
}

rest_of_command() {
	run "the command, beside peers and servers" tests "$(go -C tests list -e ./... | grep -vE '/tests/(gate/cli|services/probe)$')"
}

# The detector's reports need no debug information. Inlining stays, since tests count allocations.
race_flags='-race -gcflags=all=-dwarf=false'

# select_for_race sets what runs under the race detector:
#   whole   all tests of the library, the servers, the probe, the gate, and each package that starts a goroutine
#   partly  the packages in which only test files start goroutines, and in names, the tests of those files
#   peers   the packages of the module tests
select_for_race() {
	whole=$(go list ./pavedroad/... ./envelope/serve ./envelope/httpguard ./registry/server/... ./internal/app/serve \
		./internal/rfc/probe ./internal/app/probe ./ci ./ci/internal/... ./ci/registrypage)
	peers='./services/pavedroad/... ./validation/franz ./validation/clients ./schemas/server/...'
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
	go list $race_flags -export -test ./cmd/evctl $whole $partly >/dev/null
	go -C tests list $race_flags -export -test $peers ./services/probe >/dev/null
}

# Only the command reaches the goroutines of archive and replay. The tests themselves need no
# detector, so they use the packages that `make test-all` has compiled.
race_topic_commands() {
	export CGO_ENABLED=0
	set -- CopiesWhatIsNew GroupSharesPartitions ArchiveThenTopic StatusOfPartitionsWithoutRecords
	sources=$(go -C tests list -f '{{range .TestGoFiles}}{{$.Dir}}/{{println .}}{{end}}{{range .XTestGoFiles}}{{$.Dir}}/{{println .}}{{end}}' ./services/archive ./services/replay)
	for name; do
		echo "$sources" | tr '\n' '\0' | xargs -0 grep -q "^func Test$name(" || echo "FAILED: there is no Test$name" >>"$work/stages"
	done
	run "archive and replay, under the race detector" tests './services/archive ./services/replay' -run "^Test($(echo "$*" | tr ' ' '|'))\$"
}

# The command that the tests start has the detector too.
# shellcheck disable=SC2086 # a list of flags
race() {
	export CGO_ENABLED=1 EVCTL_TEST_SAMPLE=1
	# Reports go to files, since a test may kill a process or ignore its output.
	export GORACE="log_path=$work/race atexit_sleep_ms=0"
	build $race_flags

	select_for_race
	# Without cgo, the go commands that tests run find their packages in the build cache.
	test_env=CGO_ENABLED=0
	skip="^Test($clocked|$long)\$"
	run "concurrent packages, under the race detector" . "$whole" $race_flags -skip "$skip"
	run "concurrent tests of other packages, under the race detector" . "$partly" $race_flags -skip "$skip" -run "^($names)\$"
	run "beside peers and servers, under the race detector" tests "$peers" $race_flags -p $(($(getconf _NPROCESSORS_ONLN) + 1))
	run "the probe, under the race detector" tests ./services/probe $race_flags
	race_topic_commands

	if has_race_reports; then
		cat "$work"/race.* >&2
		echo "FAILED: the race detector has written reports" >>"$work/stages"
	fi
}

export EVCTL_TEST_SAMPLE=0
case ${1:-} in
short)
	EVCTL_TEST_SAMPLE=${SAMPLE:-1}
	build
	short
	;;
rest)
	build
	rest
	;;
all)
	build
	short
	rest
	;;
race) race ;;
race-build)
	build_race
	exit
	;;
*) echo "usage: $0 short | rest | all | race | race-build" >&2 && exit 2 ;;
esac

count_tests() { cat "$work"/*.json | grep -c "\"Action\":\"$1\",\"Package\":\"[^\"]*\",\"Test\"" || true; } # ACTION

skipped=$(count_tests skip)
if [ "${EVCTL_STRICT:-}" = 1 ] && [ "$skipped" -gt 0 ]; then
	echo "FAILED: with EVCTL_STRICT=1, a skip is a failure" >>"$work/stages"
fi
print_times
echo "tests: $(count_tests pass) passed, $(count_tests fail) failed, $skipped skipped"
[ "$1" != short ] || print_left_out
! grep -q ^FAILED "$work/stages"
