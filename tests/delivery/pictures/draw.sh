#!/bin/sh
# Draws the pictures of the README from the output of evctl on small temporary repositories.
# Needs git, Chromium, cmark-gfm and a font with emoji, and no network.
#
#   tests/delivery/pictures/draw.sh EVCTL FOLDER      EVCTL is the binary to run
set -eu

for program in chromium cmark-gfm; do
	command -v "$program" >/dev/null || { echo "pictures: install $program" >&2 && exit 1; }
done
[ -n "$(fc-list :charset=274c)" ] || { echo "pictures: install a font with emoji, such as Noto Color Emoji" >&2 && exit 1; }

evctl=$(cd "$(dirname "$1")" && pwd)/$(basename "$1")
mkdir -p "$2"
pictures=$(cd "$2" && pwd)
root=$(cd "$(dirname "$0")/../../.." && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT INT TERM

# The caller's git and CI environment must not reach the pictures. Fixed dates keep commit ids the same.
for name in $(env | sed -nE 's/^((GIT|CI_)[A-Z0-9_]*)=.*/\1/p'); do unset "$name"; done
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_SYSTEM=/dev/null
export GIT_AUTHOR_NAME=demo GIT_AUTHOR_EMAIL=demo@example.com GIT_AUTHOR_DATE=2026-12-11T12:00:00Z
export GIT_COMMITTER_NAME=demo GIT_COMMITTER_EMAIL=demo@example.com GIT_COMMITTER_DATE=2026-12-11T12:00:00Z

commit_all() {
	git init -q -b main
	git add -A
	git commit -q -m "Add the service"
}

# Chromium's sandbox does not start as root or in most containers, and these pages are our own.
screenshot() { # NAME WIDTH,HEIGHT
	chromium --headless --no-sandbox --disable-gpu --disable-background-networking --hide-scrollbars \
		--disable-component-update --disable-sync --disable-quic --no-first-run \
		--host-resolver-rules='MAP * ~NOTFOUND' --user-data-dir="$work/profile" \
		--window-size="$2" --screenshot="$work/$1.png" "file://$work/$1.html" >"$work/log" 2>&1 ||
		{ cat "$work/log" >&2 && exit 1; }
	mv "$work/$1.png" "$pictures"
}

# A pull request removes a field that billing reads.
draw_pull_request() {
	mkdir -p "$work/shop/schemas/events/order.paid" "$work/shop/consumers/billing"
	cd "$work/shop"
	echo '{version: 1, consumers: [consumers]}' >evctl.yaml
	cat >consumers/billing/contract.yaml <<-'YAML'
		apiVersion: evctl/v1
		kind: Service
		metadata: {name: billing, owner: "@billing"}
		spec:
		  consumes: [{topic: orders.events, events: {order.paid: [1]}, reads: [/amount, /currency]}]
	YAML
	cat >schemas/events/order.paid/1.json <<-'JSON'
		{
		  "type": "object",
		  "properties": {"amount": {"type": "integer"}, "currency": {"type": "string"}},
		  "required": ["amount", "currency"]
		}
	JSON
	commit_all
	git switch -q -c remove-currency
	sed 's/, "currency"\(: {[^}]*}\)\{0,1\}//' schemas/events/order.paid/1.json >schemas/events/order.paid/2.json

	code=0
	"$evctl" check -f markdown >"$work/comment.md" || code=$?
	[ "$code" -eq 1 ] || { echo "pictures: evctl check exited $code, want 1" >&2 && exit 1; }
	cmark-gfm --unsafe --extension table "$work/comment.md" >"$work/comment.html"
	sed "/<!-- comment -->/r $work/comment.html" "$root/tests/delivery/pictures/comment.html" >"$work/pull-request.html"
	screenshot pull-request 800,356
}

# add_service copies the test service under a name, breaks one rule, and files an exception.
add_service() { # NAME RULE EXCEPTION-ID REASON FILED DECISION
	cp -R "$root/contracts/testdata/orders" "$work/$1"
	cd "$work/$1"
	git apply -p4 "$root/contracts/testdata/broken/$2.patch"
	sed "/waivers:/d; s/{name: orders, owner: \"@orders\"/{name: $1, owner: \"@$1\"/" contract.yaml >"$work/contract.yaml"
	mv "$work/contract.yaml" .
	cat >evctl.exceptions.yaml <<-YAML
		version: 1
		exceptions:
		  - {id: $3, rules: [rfc/$2], match: {service: $1}, owner: "@$1", reason: "$4", filed_at: $5, $6}
	YAML
	printf '/%s @platform\n' evctl.exceptions.yaml evctl.accepted/ evctl.yaml .gitlab-ci.yml >CODEOWNERS
	echo 'evctl: {script: [evctl check]}' >.gitlab-ci.yml
	commit_all
}

draw_dashboard() {
	approved='decision: approved, approver: "@platform"'
	add_service orders rty-007 EX-2026-001 "the web shop's next release lowers its retry budget" 2026-10-05 \
		"$approved, decided_at: 2026-10-07, expires_at: 2027-03-31"
	add_service billing rec-013 EX-2026-002 "the table moves to a larger database" 2026-10-12 \
		"$approved, decided_at: 2026-10-14, expires_at: 2026-12-21"
	add_service payouts drv-001 EX-2026-003 "the bank accepts no idempotency key yet" 2026-10-19 \
		"$approved, decided_at: 2026-10-20, expires_at: 2026-11-30"
	add_service shipping con-002 EX-2026-004 "the consumer is being rewritten" 2026-12-01 "decision: pending"

	cd "$work"
	git clone -q shop yesterday/shop
	"$evctl" report --as-of 2026-12-13 -o yesterday.json yesterday/shop

	# The shop has no CI job, and has merged the pull request of the other picture.
	cd "$work/shop"
	echo '* @shop' >CODEOWNERS
	git switch -q main
	git add -A
	git commit -q -m "Remove the currency"

	cd "$work"
	"$evctl" report --as-of 2026-12-14 --earlier yesterday.json -o dashboard.html orders billing payouts shipping shop
	screenshot dashboard 1200,620
}

draw_pull_request
draw_dashboard
