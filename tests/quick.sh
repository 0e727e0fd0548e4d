#!/bin/sh
# What `make quick` runs: vet and tests of the packages, in all modules, whose files
# differ from the merge base with BASE (default main), committed or not, and of the
# packages that import them. Tests that only start the command are left to `make test-all`.
# With -n, it lists the packages and runs nothing.
set -eu
base=$(git merge-base "${BASE:-main}" HEAD)
cd -P .
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
trap 'exit 1' HUP INT TERM
export RAPID_SEED="${RAPID_SEED:-1}" RAPID_CHECKS="${RAPID_CHECKS:-40}" # as in make test

# nearest DIR GLOB prints the nearest directory at or above DIR with a matching file.
nearest() {
	dir=$1
	until [ "$dir" = . ] || [ -n "$(find "$dir" -maxdepth 1 -name "$2" 2>/dev/null)" ]; do
		dir=$(dirname "$dir")
	done
	echo "$dir"
}

git -c core.quotePath=false diff --no-renames --name-only "$base" >"$work/files"
git -c core.quotePath=false ls-files --others --exclude-standard >>"$work/files"
if [ ! -s "$work/files" ]; then
	echo "quick: nothing differs from ${BASE:-main}"
	exit 0
fi

# Test data and embedded files belong to the nearest package above them.
sed -e 's|/testdata/.*|/testdata|' -e 's|^|./|' -e 's|/[^/]*$||' "$work/files" | sort -u |
	while read -r dir; do nearest "$dir" '*.go'; done >"$work/folders"
modules=$(
	{
		printf '%s\n' . ./golangci ./tests ./tests/services/frameworks ./tests/validation/producers
		while read -r dir; do nearest "$dir" go.mod; done <"$work/folders"
	} | LC_ALL=C sort -u
)

# A line for each package and each test binary: module|folder|import path|embedded files|dependencies.
# Packages whose files all need a build tag are not listed.
format='{{if not .ForTest}}{{.Dir}}|{{.ImportPath}}|{{join .EmbedFiles ","}}|{{join .Deps " "}}{{end}}'
for module in $modules; do
	go -C "$module" list -e -test -f "$module|$format" ./...
done >"$work/packages"

# A change reaches the importers only if it is compiled in: a source file, an embedded file or go.mod.
awk -F '|' -v root="$PWD" '
	step == "files" {
		file = root "/" $0
		changed[file]
		if ($0 ~ /(\.go|\.s|go\.mod)$/ && $0 !~ /_test\.go$/) { sub("/[^/]*$", "", file); recompiled[file] }
	}
	step == "folders" { touched[root substr($0, 2)] }
	step == "origins" {
		if ($2 in recompiled) origins[$3]
		for (i = split($4, embedded, ","); i > 0; i--) if (($2 "/" embedded[i]) in changed) origins[$3]
	}
	step == "importers" {
		affected = ($2 in touched) || ($3 in origins)
		for (i = split($5, imported, " "); i > 0; i--) if (imported[i] in origins) affected = 1
		sub(/\.test$/, "", $3)
		if (affected && !printed[$3]++) print $1, $3
	}
' step=files "$work/files" step=folders "$work/folders" step=origins "$work/packages" step=importers "$work/packages" >"$work/affected"
if [ "${1:-}" = -n ]; then
	cut -d ' ' -f 2 "$work/affected"
	exit 0
fi

fail=0
for module in $modules; do
	list=$(awk -v module="$module" '$1 == module { print $2 }' "$work/affected")
	[ -n "$list" ] || continue
	echo "== $module"
	count=
	case $module in ./tests | ./tests/validation/producers*)
		count=-count=1 # the test cache does not see the command change
		export EVCTL="$work/evctl"
		go build -ldflags '-s -w' -o "$EVCTL" ./cmd/evctl
		;;
	esac
	# shellcheck disable=SC2086
	go -C "$module" vet $list && go -C "$module" test -vet=off $count $list || fail=1
done
exit "$fail"
