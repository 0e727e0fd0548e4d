#!/bin/sh
# What `make check` runs: no test, only whether the tree is in order.
set -eu
fail=0
complain() { printf 'check: %s\n' "$*" >&2; fail=1; }

unformatted=$(gofmt -l .)
[ -z "$unformatted" ] || complain "run gofmt -w on: $unformatted"

staticcheck=$(cd tests/tools && go tool -n staticcheck)
tags=broker,clients,corpus,debezium,peers,record,trials # these only add tests
check_module() { # DIR [ARGUMENT OF env…]
	module=$1
	shift
	(cd "$module" && env "$@" go vet -tags "$tags" ./...) || complain "go vet in $module"
	(cd "$module" && env "$@" "$staticcheck" -tags "$tags" ./...) || complain "staticcheck in $module"
	(cd "$module" && go mod tidy -diff >/dev/null) || complain "run go mod tidy in $module"
}
for dir in . tests tests/frameworks tests/producers tests/tools golangci packaging/image $(dirname examples/*/go.mod); do
	check_module "$dir"
done
check_module tests/producers/confluent -u CGO_ENABLED # go then enables cgo if it finds a C compiler
(cd tests/catalog && go vet .) || complain "go vet in tests/catalog" # the rest of it downloads: make test-catalog

make -s check-api || complain "the exported API differs from api/"

grep -q '^go 1\.26$' go.mod || complain "go.mod must say go 1.26"
! grep -q '^toolchain' go.mod || complain "go.mod must not name a toolchain"

# Generated files are fresh: generate, and see whether anything changed.
digest() { git ls-files -coz --exclude-standard | xargs -0 cksum 2>/dev/null | cksum; }
before=$(digest)
make -s docs >/dev/null
[ "$before" = "$(digest)" ] || complain "generated files were stale: run make docs and commit"

go run ./cmd/evctl check --all --color never || complain "evctl check on this repository"
[ "$fail" -eq 0 ] && echo "check: in order"
exit "$fail"
