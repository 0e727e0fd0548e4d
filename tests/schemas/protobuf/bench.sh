#!/bin/sh
# What `make bench-proto` runs: evctl check beside buf breaking on real commits of
# public repositories. evctl init runs once, before the oldest commit. Each commit is
# then a pull request, which is merged with its breaks accepted. Prints the median CPU
# seconds (user and system, with child processes) and peak memory of each pull request.
#
# In sentry, each pull request is measured in these set-ups:
#
#   plain     as evctl init leaves the repository
#   consumer  a contract consumes each subject that evctl diff lists
#   tags      consumer, and only the releases are published
#   registry  consumer, and evctl registry serve on loopback, with a push of each base
#
#   REPOS            default "sentry cloudapi"
#   SENTRY           a clone or mirror of github.com/getsentry/sentry-protos; else it is cloned
#   CLOUDAPI         the same for github.com/yandex-cloud/cloudapi
#   CLOUDAPI_COMMIT  the one commit of cloudapi to measure
#   EVCTL            the evctl binary; else it is built
#   BUF              the buf binary; else it is installed with npm
#   ROUNDS           how often the two programs take turns on a pull request, default 5
#   WORK             a folder that keeps the repositories and evctl's JSON reports;
#                    a later run uses the same pull requests, without another init or push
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

# contract prints a consumer of the last published version of each changed subject.
contract() {
	changed=$("$EVCTL" diff main -f json | jq -c '[.changes[].path | sub("#.*"; "")]')
	git checkout -q --detach main
	"$EVCTL" registry ls -f json | jq --argjson changed "$changed" '{
		apiVersion: "evctl/v1", kind: "Service", metadata: {name: "reader", owner: "@reader"},
		spec: {consumes: [.subjects[] | select(.subject | IN($changed[])) | {topic: .subject, events: {(.subject): .versions[-1:]}}]}}'
}

# release keeps the tags that precede the pull request. Its base is a release if the real base was one.
release() {
	git tag --no-merged "$branch~" | xargs git tag -d >/dev/null
	! grep -qx "$name" "$work/released" || git tag -f "99.0.${name%-*}" "$branch~" >/dev/null
}

serve() { # DATA
	: >"$scratch/server"
	"$EVCTL" registry serve --listen 127.0.0.1:0 --data "$1" >>"$scratch/server" 2>&1 &
	server=$!
	until url=$(grep -m 1 -o 'http://127.0.0.1:[0-9]*' "$scratch/server"); do
		kill -0 "$server" || fail "the registry does not start: $(cat "$scratch/server")"
		sleep 0.1
	done
}

stop() {
	[ -z "$server" ] || { kill "$server" && wait "$server"; } || true
	server=
}

open() { # BRANCH
	git checkout -q "$1"
	git branch -q -f main HEAD~
}

# repeat commits the work tree as a base, and repeats the pull request on that base.
repeat() { # SET-UP
	commit "Set up $1"
	git checkout -q -B "$1/$name"
	git cherry-pick "$branch" >/dev/null
}

# vary makes the branches SET-UP/NUMBER-COMMIT, and the registry's data for each pull request.
vary() {
	cd "$work/$repo"
	[ ! -e "$work/varied" ] || return 0
	for branch in $(pull_requests); do
		if git diff --quiet "$(git describe --tags --abbrev=0 "${branch#*-}~")" "${branch#*-}~" -- '*.proto'; then
			echo "${branch#pr/}"
		fi
	done >>"$work/released"
	for branch in $(pull_requests); do
		name=${branch#pr/}
		release
		for setup in consumer tags; do
			git checkout -q --detach "$branch~"
			if [ $setup = tags ]; then # releases have other version numbers
				echo 'published: {tags: "[0-9]*"}' >>evctl.yaml
				[ -e "$scratch/baseline" ] || write_baseline
				cp "$scratch/baseline" evctl.baseline.yaml
			fi
			repeat $setup
			open "$setup/$name"
			contract >"$scratch/contract"
			mkdir -p reader
			cp "$scratch/contract" reader/contract.yaml
			repeat $setup
		done
		git branch -q -f "registry/$name" "consumer/$name"
		git checkout -q -B main "$(git commit-tree -m 'Without a history, a push is quick' "$branch~^{tree}")"
		serve "$scratch/data"
		"$EVCTL" registry push --registry "$url" >"$work/push-$name.log" 2>&1 || fail "the push failed: $(tail "$work/push-$name.log")"
		stop
		cp -R "$scratch/data" "$work/registry-$name"
	done
	touch "$work/varied"
}

write_baseline() {
	rm evctl.baseline.yaml
	commit "Publish by tags"
	git branch -q -f main
	"$EVCTL" check --against main --baseline write >/dev/null
	cp evctl.baseline.yaml "$scratch/baseline"
}

pull_requests() { git for-each-ref --format '%(refname:short)' refs/heads/pr; }

quotient() { awk "BEGIN { print $(median "$1" 1) / $(median "$2" 1) }" >>"$scratch/$1-$2.times"; }

summary() { # NAME NAME
	printf '%s: %s / %s is %.2f in the median, from %.2f to %.2f\n' "$repo" "$1" "$2" "$(median "$1-$2" 1)" \
		"$(sort -n "$scratch/$1-$2.times" | head -n 1)" "$(sort -n "$scratch/$1-$2.times" | tail -n 1)"
}

measure() { # SET-UPS BUF-FLAG…
	setups=$1
	shift
	cd "$work/$repo"
	rm -f "$scratch"/*.times
	printf '%-16s' "$repo"
	for setup in $setups buf; do printf ' %10s %5s' "$setup s" MiB; done
	echo
	for branch in $(pull_requests); do
		name=${branch#pr/}
		if [ "$setups" != plain ]; then
			release
			serve "$work/registry-$name"
		fi
		for _ in $(seq "${ROUNDS:-5}"); do
			for setup in $setups; do
				if [ "$setup" = plain ]; then open "$branch"; else open "$setup/$name"; fi
				if [ "$setup" = registry ]; then remote=$url; else remote=; fi
				timed "$setup" 1 "$EVCTL" check --against main -f json ${remote:+--registry "$remote"} >"$work/$repo-$setup-$name.json"
			done
			timed buf 100 "$BUF" breaking --against '.git#branch=main' --error-format json "$@" >"$scratch/buf.json"
			! grep -m 1 '"type":"COMPILE"' "$scratch/buf.json" >&2 || fail "buf cannot compile $branch"
		done
		stop
		for setup in $setups; do
			quotient buf "$setup"
			case $setup in tags | registry) quotient "$setup" consumer ;; esac
		done
		printf '%-16s' "$name"
		for setup in $setups buf; do
			printf ' %10.2f %5.0f' "$(median "$setup" 1)" "$(median "$setup" 2)"
			rm "$scratch/$setup.times"
		done
		echo
	done
	for setup in $setups; do
		summary buf "$setup"
		case $setup in tags | registry) summary "$setup" consumer ;; esac
	done
}

server=
scratch=$(mktemp -d)
trap 'stop; rm -rf "$scratch"' EXIT
work=${WORK:-$scratch}
mkdir -p "$work"

[ -x /usr/bin/time ] || fail "needs GNU time (Debian: time)"
command -v jq >/dev/null || fail "needs jq"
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
		vary
		measure "plain consumer tags registry"
		;;
	cloudapi) # has no buf.yaml
		modules='{"version": "v2", "modules": [{"path": ".", "excludes": ["third_party"]}, {"path": "third_party/googleapis"}]}'
		prepare "${CLOUDAPI:-https://github.com/yandex-cloud/cloudapi}" "${CLOUDAPI_COMMIT:-b2833b8f3c41}" 1
		measure plain --config "$modules" --against-config "$modules"
		;;
	*) fail "REPOS may name sentry and cloudapi, but not $repo" ;;
	esac
done
