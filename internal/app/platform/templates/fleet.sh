#!/bin/sh
# The nightly job: checks the fleet, and commits the reports to a branch of this
# repository. Only its readers see them, and the branch's history keeps each one.
# The folder .evctl-cache keeps evctl and lint's analysis for the next night.
#
#   fleet.sh SERVER_URL
set -eu
server=$1
branch=evctl-reports
: "${EVCTL_GIT_URL:=https://github.com/evctl/evctl}"
: "${EVCTL_PIN:=<% .Ref %>}"

# Runs a command in which git gives a token to the server, and to no other host.
# The empty value drops the runner's own helpers, which git would ask first.
with_token() (
	export EVCTL_GIT_TOKEN="$1" GIT_CONFIG_COUNT=3
	export GIT_CONFIG_KEY_0="credential.$server.helper" GIT_CONFIG_VALUE_0=
	export GIT_CONFIG_KEY_1="credential.$server.helper"
	export GIT_CONFIG_VALUE_1="!f() { echo username=x-access-token; echo \"password=\$EVCTL_GIT_TOKEN\"; }; f"
	export GIT_CONFIG_KEY_2="url.$server/.insteadOf" GIT_CONFIG_VALUE_2="git@${server#*://}:"
	shift
	"$@"
)

# shellcheck disable=SC2317,SC2329 # with_token calls the function
<% installer %>

if [ -n "$(git ls-files .evctl-cache)" ]; then
	echo "evctl: .evctl-cache is committed, and could hold any program; run git rm -r .evctl-cache" >&2
	exit 1
fi
: "${EVCTL_CACHE_SECRET:=${EVCTL_REPORTS_TOKEN:-${EVCTL_FLEET_TOKEN:-}}}"
tools=$(mktemp -d)
with_token "${EVCTL_FLEET_TOKEN:-}" install_evctl "$PWD/.evctl-cache/binary" "$tools"
export PATH="$tools:$PATH" EVCTL_CACHE="${EVCTL_CACHE:-$PWD/.evctl-cache/evctl}"
evctl --version

# Runs git on the reports. Their index is apart from that of the checkout.
index=$(mktemp -d)/index
reports() { GIT_INDEX_FILE=$index git --work-tree=reports "$@"; }

mkdir -p reports
last=$(git ls-remote origin "refs/heads/$branch")
if [ -n "$last" ]; then
	git fetch --quiet origin "$branch"
	last=$(git rev-parse FETCH_HEAD)
	reports read-tree --reset -u "$last"
fi

# A repository that cannot be read fails the job, after the reports are published.
code=0
with_token "${EVCTL_FLEET_TOKEN:-}" evctl fleet run --download-modules || code=$?
[ -f reports/fleet.json ] || exit "$code"

reports add --all
tree=$(reports write-tree)
commit=$(git -c user.name=evctl -c user.email=evctl@localhost commit-tree ${last:+-p "$last"} -m "Report of $(date -u +%F)" "$tree")
with_token "${EVCTL_REPORTS_TOKEN:-}" git push --quiet origin "$commit:refs/heads/$branch"
exit "$code"
