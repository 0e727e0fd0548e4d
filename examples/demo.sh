#!/bin/sh
# Plays the four uses of evctl in a temporary repository. Needs git and Go.
#
#   examples/demo.sh EVCTL PAGE      EVCTL is the binary to run; the dashboard is written to PAGE
#
# Exits 0 when every command ends as it should.
set -eu

absolute() { echo "$(cd "$(dirname "$1")" && pwd)/$(basename "$1")"; }
evctl=$(absolute "${1:?name the evctl binary}")
page=$(absolute "${2:?name the file for the dashboard}")
examples=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM

mkdir "$work/bin"
ln -s "$evctl" "$work/bin/evctl" # the hook looks on the PATH
PATH=$work/bin:$PATH
go -C "$examples" build -buildvcs=false -ldflags '-s -w' -o "$work/bin/producer" ./testdata/producer

# The caller's git and CI environment must not reach the demo.
for name in $(env | sed -nE 's/^((GIT|CI_)[A-Z0-9_]*)=.*/\1/p'); do unset "$name"; done
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
export GIT_AUTHOR_NAME=demo GIT_AUTHOR_EMAIL=demo@example.com
export GIT_COMMITTER_NAME=demo GIT_COMMITTER_EMAIL=demo@example.com

title() { printf '\n\033[1m%s\033[0m\n\n' "$*"; }
[ -t 1 ] && [ -z "${NO_COLOR:-}" ] || title() { printf '\n%s\n\n' "$*"; }

run() { # WANTED-EXIT-CODE COMMAND, as one would type it
	code=0
	echo "\$ $2"
	eval "$2" 2>&1 || code=$?
	if [ "$code" -ne "$1" ]; then
		echo "demo: $2 exited $code, want $1" >&2
		exit 1
	fi
}

commit() { git add -A && git commit -q -m "$1"; }

# The shop publishes order.paid, and billing reads its total.
cp -R "$examples/testdata/shop" "$work/shop"
cd "$work/shop"
git init -q -b main
git remote add origin https://github.com/example/shop # never contacted; init writes the jobs for this host
commit "Start the shop"
evctl init >"$work/log" 2>&1 || { cat "$work/log" >&2 && exit 1; }
git remote remove origin
sed 's/# approvers:/approvers:/' evctl.yaml >"$work/evctl.yaml"
mv "$work/evctl.yaml" .
echo 'consumers: [billing]' >>evctl.yaml # billing's code is in another repository
commit "Add evctl"

title "1. A pull request is stopped, and then passes"
git checkout -q -b currency
git show main:order.paid.json | sed 's/"integer"/"string"/' >order.paid.json
run 1 'evctl check  # the branch turns the total into text'
echo
git show main:order.paid.json | sed 's/"total": {/"currency": {"type": "string"}, &/' >order.paid.json
run 0 'evctl check  # the fix keeps the total, and adds an optional currency'
commit "Add the currency"
git checkout -q main
git merge -q currency

title "2. The hook stops a dual write"
git checkout -q -b pay
cp "$examples/testdata/pay.go" .
git add pay.go
sed -n '/^func Pay/,$p' pay.go
echo
run 1 'git commit -m "Publish order.paid"'

title "3. A producer's record is refused"
echo '# The producer is a Go program that checks each record against the bundle.'
run 0 'evctl bundle -o contracts.zip'
run 0 "producer '{\"order_id\": \"o_1\", \"total\": 4599}'"
run 1 "producer '{\"order_id\": \"o_2\", \"total\": \"45.99 EUR\"}'"
rm contracts.zip

title "4. An exception appears on the dashboard"
echo '# The outbox needs time, so the team requests an exception for the dual write.'
finding=$(evctl check | sed -n 's/.*evctl exceptions add \([0-9a-f]*\).*/\1/p')
run 0 "evctl exceptions add $finding --owner @orders --reason 'the outbox comes next quarter'"
exception=$(grep -o 'EX-[0-9-]*' evctl.exceptions.yaml)
git checkout -q main
run 0 "evctl exceptions decide $exception --approve --approver @platform"
git add evctl.exceptions.yaml
git commit -q --no-verify -m "Approve $exception" evctl.exceptions.yaml
echo
echo '# The approval is merged, so the hook lets the commit pass.'
run 0 'git commit -q -m "Publish order.paid"'
run 0 'evctl report -o dashboard.html'
mv dashboard.html "$page"
printf '\nOpen the dashboard:\n%s\n' "$page"
