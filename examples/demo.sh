#!/bin/sh
# Plays three pull requests against the service in contracts/testdata/orders, in a temporary
# repository: one passes, one is stopped, and one accepts a break. Needs git and Go, and no
# network.
#
#   examples/demo.sh EVCTL      EVCTL is the binary to run
#
# Exits 0 when all end as they should.
set -eu

evctl=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
here=$(cd "$(dirname "$0")" && pwd)
repo=$(mktemp -d)
trap 'rm -rf "$repo"' EXIT INT TERM

# The caller's git and CI environment must not reach the demo.
for name in $(env | sed -nE 's/^((GIT|CI_)[A-Z0-9_]*)=.*/\1/p'); do unset "$name"; done
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
export GIT_AUTHOR_NAME=demo GIT_AUTHOR_EMAIL=demo@example.com
export GIT_COMMITTER_NAME=demo GIT_COMMITTER_EMAIL=demo@example.com

say() { printf '\n\033[1m%s\033[0m\n' "$*"; }
[ -t 1 ] && [ -z "${NO_COLOR:-}" ] || say() { printf '\n%s\n' "$*"; }

run() { # WANTED-EXIT-CODE ARGUMENTS, as one would type them
	code=0
	echo "\$ evctl $2"
	eval "\"\$evctl\" $2" 2>&1 || code=$?
	if [ "$code" -ne "$1" ]; then
		echo "demo: evctl $2 exited $code, want $1" >&2
		exit 1
	fi
	echo "exit $code"
}

pull_request() { # NAME WANTED-EXIT-CODE TITLE
	git checkout -q -b "$1" main
	git apply --index "$here/pull-requests/$1.patch"
	git commit -q -m "$3"
	say "Pull request: $3"
	git --no-pager diff --shortstat main
	run "$2" 'check -v'
}

# The service without its exception and adoption date: the demo must not depend
# on today's date.
cd "$repo"
git init -q -b main
cp -R "$here/../contracts/testdata/orders/." .
rm evctl.exceptions.yaml
grep -v 'waivers:' "$here/../contracts/testdata/orders/contract.yaml" >contract.yaml
cat >evctl.yaml <<'YAML'
version: 1
registry: {name: events, dir: schemas}
envelope: {version: 2, events: ["events/*.ndjson"]}
contracts: [contract.yaml]
org: {topics: platform/topics.yaml}
rules: {lint/missing-idempotency-key: error}
YAML
git add -A
git commit -q -m "Add the orders service"

pull_request passes 0 "Add a gift note, and publish order.paid through the outbox"
pull_request stopped 1 "Allow fractions, charge and publish directly, retry in the mesh"

say "Pull request: State that an order id has 36 characters. No reader is harmed, so accept the break"
git checkout -q -b accepted main
sed 's/"maxLength": 64/"maxLength": 36/' schemas/events/order.paid/1.json >schemas/events/order.paid/2.json
run 0 'accept --reason "order ids were always UUIDs"'
run 0 'check -q'

say "A break that hits a declared consumer needs a new event type instead"
rm schemas/events/payment.settled/1.json
run 1 'accept --reason "the event is replaced"'

say "In your own repository:"
cat <<'TEXT'
  evctl init        # writes evctl.yaml, a git hook and a CI workflow
  evctl check       # the verdict that the pull request will get
TEXT
