#!/bin/sh
# What `make check` runs: no test, only whether the tree is in order.
# The argument files or analysis selects one half.
set -eu
fail=0
export GOGC=400 # for the compiler and the linker
complain() { printf 'check: %s\n' "$*" >&2; fail=1; }

modules=". tests tests/services/frameworks tests/validation/producers tests/support/tools golangci packaging $(dirname examples/*/go.mod)"
tags=bench,broker,clients,corpus,debezium,jars,peers,record,trials # these only add tests
check_module() { # DIR [ARGUMENT OF env…]
	module=$1
	shift
	(cd "$module" && env "$@" GOGC=200 go vet -tags "$tags" ./...) || complain "go vet in $module"
	(cd "$module" && env "$@" GOGC=200 "$staticcheck" -tags "$tags" ./...) || complain "staticcheck in $module"
}

# This half is slow and writes nothing, so it can run beside the tests.
analysis() {
	staticcheck=$(cd tests/support/tools && go tool -n staticcheck)
	for dir in $modules; do
		check_module "$dir"
	done
	check_module tests/validation/producers/confluent -u CGO_ENABLED # go then enables cgo if it finds a C compiler
	(cd tests/gate/catalog && go vet .) || complain "go vet in tests/gate/catalog" # the rest of it downloads: make test-catalog

	make -s check-api || complain "the exported API differs from api/"
}

files() {
	unformatted=$(gofmt -l .)
	[ -z "$unformatted" ] || complain "run gofmt -w on: $unformatted"

	# This also downloads the modules that tests read without network.
	for module in $modules tests/validation/producers/confluent; do
		(cd "$module" && go mod tidy -diff >/dev/null) || complain "run go mod tidy in $module"
	done
	grep -qE '^go 1\.26(\.0)?$' go.mod || complain "go.mod must say go 1.26 or go 1.26.0"
	! grep -q '^toolchain' go.mod || complain "go.mod must not name a toolchain"

	# Generated files are fresh: generate, and see whether anything changed.
	digest() { git ls-files -coz --exclude-standard | xargs -0 cksum 2>/dev/null | cksum; }
	before=$(digest)
	make -s docs >/dev/null
	[ "$before" = "$(digest)" ] || complain "generated files were stale: run make docs and commit"

	go run ./cmd/evctl check --all --timeout 30m --color never || complain "evctl check on this repository"
}

case ${1:-all} in
all)
	files
	analysis
	;;
files) files ;;
analysis) analysis ;;
*) echo "usage: $0 [files | analysis]" >&2 && exit 2 ;;
esac
[ "$fail" -eq 0 ] && echo "check: in order"
exit "$fail"
