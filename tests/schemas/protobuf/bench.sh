#!/bin/sh
# What `make bench-proto` runs: evctl check beside buf breaking on real commits of
# public repositories. evctl init runs once, before the oldest commit. Each commit is
# then a pull request, which is merged with its breaks accepted. Prints the median CPU
# seconds (user and system, with child processes) and peak memory of each pull request.
#
#   REPOS            default "sentry cloudapi"
#   SENTRY           a clone or mirror of github.com/getsentry/sentry-protos; else it is cloned
#   CLOUDAPI         the same for github.com/yandex-cloud/cloudapi
#   CLOUDAPI_COMMIT  the one commit of cloudapi to measure
#   EVCTL            the evctl binary; else it is built
#   BUF              the buf binary; else it is installed with npm
#   ROUNDS           how often the two programs take turns on a pull request, default 5
#   WORK             a folder that keeps the repositories and evctl's JSON reports;
#                    a later run uses the same pull requests, without another init
#
# Give absolute paths. Nothing that is fetched enters the project.
set -eu
export EVCTL_CACHE=off LC_ALL=C
export GIT_AUTHOR_NAME=bench GIT_AUTHOR_EMAIL=bench@example.com GIT_COMMITTER_NAME=bench GIT_COMMITTER_EMAIL=bench@example.com
unset GOGC GOMEMLIMIT # both programs run with their own settings

fail() {
	echo "bench-proto: $*" >&2
	exit 1
}

commit() { # MESSAGE
	git add -A
	git commit -q --no-verify --allow-empty -m "$1"
}

# timed runs a command, and appends its CPU seconds and MiB to the file NAME.times.
# Exit codes other than 0 and that of findings end the benchmark.
timed() { # NAME EXIT-CODE-OF-FINDINGS COMMAND…
	times=$scratch/$1.times findings=$2
	shift 2
	/usr/bin/time -q -o "$scratch/time" -f '%U %S %M' "$@" </dev/null 2>"$scratch/errors" ||
		[ $? = "$findings" ] || fail "$* failed: $(cat "$scratch/errors")"
	awk '{ print $1 + $2, $3 / 1024 }' "$scratch/time" >>"$times"
}

median() { # NAME COLUMN
	cut -d ' ' -f "$2" "$scratch/$1.times" | sort -n | awk '{ v[NR] = $1 } END { print (v[int((NR + 1) / 2)] + v[int(NR / 2) + 1]) / 2 }'
}

# prepare makes a branch pr/NUMBER-COMMIT for each of the last commits that change a schema.
# The parent of such a branch is its base.
prepare() { # SOURCE LAST-COMMIT COUNT
	[ ! -d "$work/$repo" ] || return 0
	git clone -q --no-checkout "$1" "$scratch/clone"
	cd "$scratch/clone"
	commits=$(git log --first-parent --reverse --format=%h --abbrev=12 -n "$3" "$2" -- '*.proto')
	git checkout -q -B main "$(echo "$commits" | head -n 1)~"
	git remote remove origin
	timed "init-$repo" 0 "$EVCTL" init --no-contracts >/dev/null
	printf '%s: init takes %.1f s and %.0f MiB\n' "$repo" "$(median "init-$repo" 1)" "$(median "init-$repo" 2)"
	commit "Adopt evctl"
	number=0
	for id in $commits; do
		number=$((number + 1))
		git checkout -q -b "$(printf 'pr/%02d-%s' "$number" "$id")"
		git restore --source "$id" -- '*.proto'
		commit "$id"
		[ "$number" -lt "$3" ] || break
		git checkout -q --detach
		if ! "$EVCTL" check --against main >/dev/null 2>&1; then
			"$EVCTL" accept --against main --reason "The team merged this change" >/dev/null
			commit "Accept the breaks of $id"
		fi
		git checkout -q -B main
	done
	mv "$scratch/clone" "$work/$repo"
}

measure() { # BUF-FLAG…
	cd "$work/$repo"
	rm -f "$scratch/ratio.times"
	printf '%-18s %8s %6s %8s %6s %6s\n' "$repo" "evctl s" MiB "buf s" MiB ratio
	for branch in $(git for-each-ref --format '%(refname:short)' refs/heads/pr); do
		git checkout -q "$branch"
		git branch -q -f main HEAD~
		rm -f "$scratch/evctl.times" "$scratch/buf.times"
		for _ in $(seq "${ROUNDS:-5}"); do
			timed evctl 1 "$EVCTL" check --against main -f json >"$work/$repo-${branch#pr/}.json"
			timed buf 100 "$BUF" breaking --against '.git#branch=main' --error-format json "$@" >"$scratch/buf.json"
			! grep -m 1 '"type":"COMPILE"' "$scratch/buf.json" >&2 || fail "buf cannot compile $branch"
		done
		ratio=$(awk "BEGIN { print $(median buf 1) / $(median evctl 1) }" | tee -a "$scratch/ratio.times")
		printf '%-18s %8.2f %6.0f %8.2f %6.0f %6.2f\n' "$branch" "$(median evctl 1)" "$(median evctl 2)" "$(median buf 1)" "$(median buf 2)" "$ratio"
	done
	printf '%s: the median ratio is %.2f, and the worst is %.2f\n' "$repo" "$(median ratio 1)" "$(sort -n "$scratch/ratio.times" | head -n 1)"
}

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
work=${WORK:-$scratch}
mkdir -p "$work"

[ -x /usr/bin/time ] || fail "needs GNU time (Debian: time)"
if [ -z "${BUF:-}" ]; then
	npm install --silent --ignore-scripts --prefix "$scratch/buf" @bufbuild/buf@1.76.0 >/dev/null
	BUF=$(ls "$scratch"/buf/node_modules/@bufbuild/buf-*/bin/buf)
fi
if [ -z "${EVCTL:-}" ]; then
	EVCTL=$scratch/evctl
	go -C "$(dirname "$0")/../../.." build -o "$EVCTL" ./cmd/evctl
fi

for repo in ${REPOS:-sentry cloudapi}; do
	case $repo in
	sentry)
		prepare "${SENTRY:-https://github.com/getsentry/sentry-protos}" df451cf6b630 15
		measure
		;;
	cloudapi) # has no buf.yaml
		modules='{"version": "v2", "modules": [{"path": ".", "excludes": ["third_party"]}, {"path": "third_party/googleapis"}]}'
		prepare "${CLOUDAPI:-https://github.com/yandex-cloud/cloudapi}" "${CLOUDAPI_COMMIT:-b2833b8f3c41}" 1
		measure --config "$modules" --against-config "$modules"
		;;
	*) fail "REPOS may name sentry and cloudapi, but not $repo" ;;
	esac
done
