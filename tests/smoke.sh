#!/bin/sh
# Tries the four uses of the evctl on PATH, in a new repository. Needs only git and a POSIX shell,
# such as that of Git for Windows.
set -eu
work=$(mktemp -d)
trap 'cd / && rm -rf "$work"' EXIT

# In a GitHub job, these variables describe another repository.
for variable in $(env | sed -n 's/^\(GITHUB_[A-Z_]*\)=.*/\1/p'); do
	unset "$variable"
done

expect() { # EXIT-CODE TEXT COMMAND…
	want=$1 text=$2
	shift 2
	code=0
	output=$("$@" 2>&1) || code=$?
	case $code:$output in
	"$want":*"$text"*) return ;;
	esac
	printf 'smoke: %s: exit code %s, want %s and "%s"\n%s\n' "$*" "$code" "$want" "$text" "$output" >&2
	exit 1
}

write_schema() { # VERSION TYPE
	printf '{"type": "object", "properties": {"total": {"type": "%s"}}, "required": ["total"]}\n' "$2" >"schemas/events/order.paid/$1.json"
}

git init -q -b main "$work/shop"
cd "$work/shop"
git config user.name smoke
git config user.email smoke@example.com
git commit -q --allow-empty -m start
expect 0 evctl.yaml evctl init
expect 0 1.json evctl registry new order.paid --owner @orders
write_schema 1 integer
git add .
expect 0 publish git commit -m publish

# A producer.
echo '{"total": 1}' >../valid.json
echo '{"total": "1"}' >../invalid.json
expect 0 '' evctl validate --subject order.paid ../valid.json
expect 1 envelope/payload-valid evctl validate --subject order.paid ../invalid.json

# The platform team.
expect 0 '' evctl report -o ../dashboard.html
expect 0 '' grep -q order.paid ../dashboard.html

# A pull request, and the hook.
git switch -qc change
write_schema 2 string
git add .
expect 1 compat/field-type-changed evctl check
expect 1 compat/field-type-changed git commit -m change

echo "smoke: passed"
