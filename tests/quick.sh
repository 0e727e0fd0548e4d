#!/bin/sh
# What `make quick` runs: vet and tests of the packages, in all modules, whose files
# differ from the merge base with BASE (default main), committed or not. Packages
# that only import them are left to `make test`.
set -eu
base=$(git merge-base "${BASE:-main}" HEAD)

# nearest DIR GLOB prints the nearest directory at or above DIR with a matching file.
nearest() {
	dir=$1
	until [ "$dir" = . ] || [ -n "$(find "$dir" -maxdepth 1 -name "$2" 2>/dev/null)" ]; do
		dir=$(dirname "$dir")
	done
	echo "$dir"
}

# Test data and embedded files belong to the nearest package above them.
packages=$(
	{ git -c core.quotePath=false diff --no-renames --name-only "$base" && git ls-files --others --exclude-standard; } |
		sed -e 's|/testdata/.*|/testdata|' -e 's|^|./|' -e 's|/[^/]*$||' | sort -u |
		while read -r dir; do
			package=$(nearest "$dir" '*.go')
			echo "$(nearest "$package" go.mod) $package"
		done | sort -u
)
if [ -z "$packages" ]; then
	echo "quick: nothing differs from ${BASE:-main}"
	exit 0
fi

fail=0
for module in $(echo "$packages" | cut -d ' ' -f 1 | uniq); do
	echo "== $module"
	dirs=$(echo "$packages" | awk -v module="$module" '$1 == module { print "." substr($2, length(module) + 1) }')
	# Packages whose files all need a build tag are skipped.
	# shellcheck disable=SC2086
	list=$(go -C "$module" list -e -f '{{if or .GoFiles .TestGoFiles .XTestGoFiles .InvalidGoFiles}}{{.ImportPath}}{{end}}' $dirs)
	[ -n "$list" ] || continue
	count=
	[ "$module" != ./tests ] || count=-count=1 # the test cache does not see the command change
	# shellcheck disable=SC2086
	go -C "$module" vet $list && go -C "$module" test $count $list || fail=1
done
exit "$fail"
