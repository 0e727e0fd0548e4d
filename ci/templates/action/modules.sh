#!/bin/sh
# Downloads the dependencies of the repository's Go modules, because evctl
# itself downloads nothing. A failure does not stop the job: evctl reports the
# code that it could not analyse as lint/incomplete.
set -eu
cd "$(git rev-parse --show-toplevel)"
git -c core.quotepath=off ls-files go.mod '*/go.mod' |
	grep -Ev '(^|/)(vendor|third_party|testdata|node_modules|[._][^/]*)/' |
	while IFS= read -r file; do
		module=$(dirname "$file")
		[ -d "$module/vendor" ] || go mod download -C "$module" ||
			echo "evctl: could not download the dependencies of $file" >&2
	done
