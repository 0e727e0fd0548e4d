#!/bin/sh
# What `make verdicts` runs: the official JSON Schema suite and the cases of peer
# tools, from the folder that EVCTL_CORPUS names. The tests fail on a wrong verdict, but
# only count an undecided or optional one, so their counts must also equal the recorded
# ones. With -update, it records the counts.
set -eu
expected=tests/released/testdata/verdicts.txt
corpus=${EVCTL_CORPUS:?no verdict was checked: name the folder of the corpus}
EVCTL_CORPUS=$(cd "$corpus" && pwd)
export EVCTL_CORPUS
log=$(mktemp)
trap 'rm -f "$log"' EXIT

if ! go test -vet=off -tags corpus -count 1 -v -run '^TestCorpus(OfficialSuite|ValidatorSuite|Peers|PeersHistory)$' \
	./compat ./compat/jsonschema ./envelope/program ./internal/schema/jsonschema >"$log" 2>&1; then
	cat "$log"
	echo "verdicts: a test failed, or a file is missing from $corpus" >&2
	exit 1
fi

counts() {
	awk '
		{ sub(/^ *[a-z_]+\.go:[0-9]+: /, "") }
		$1 == "cases" { title = previous; cases = $2 }
		$1 == "right" { print title ": " $2 " of " cases " right" }
		/^draft.*: required [0-9]/ { print "validator, " $0 }
		/^[0-9]+ required tests;/ { print "compiled validator: " $1 " required tests" }
		{ previous = $0 }
	' "$log" | LC_ALL=C sort
}
[ "${1:-}" != -update ] || counts >"$expected"
if ! counts | diff -u "$expected" -; then
	echo "verdicts: the counts changed; if that is a correction, run: sh $0 -update" >&2
	exit 1
fi
echo "verdicts: unchanged"
