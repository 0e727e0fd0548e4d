#!/bin/sh
# Runs evctl check the way the action does, and sets the step's output `sarif` to
# the file to upload, if there is one.
#
#   check.sh EVCTL [ARG…]
#
# FORK=true: the pull request comes from a fork and has no secrets, so a remote
# registry is left out and the report says so. UPLOAD is the action's input `sarif`,
# and SARIF the file to write. PUBLIC=true: code scanning needs no licence.
# COMMENT is the action's input `comment`.
set -eu
evctl=$1
shift
if [ "${FORK:-}" = true ]; then
	echo "evctl: a pull request from a fork has no secrets: comparing with git only" >&2
	set -- --offline "$@"
elif [ "${GITHUB_ACTOR:-}" = "dependabot[bot]" ]; then
	case ${GITHUB_EVENT_NAME:-} in
	pull_request | push)
		echo "evctl: Dependabot has no secrets: comparing with git only" >&2
		set -- --offline "$@"
		;;
	esac
fi

case $(printf %s "${COMMENT:-false}" | tr '[:upper:]' '[:lower:]') in
true) set -- --comment "$@" ;;
false) ;;
*)
	echo "evctl: the input comment is '$COMMENT': want true or false" >&2
	exit 2
	;;
esac

upload=$(printf %s "${UPLOAD:-auto}" | tr '[:upper:]' '[:lower:]')
case $upload in
true | auto) ;;
false) exec "$evctl" check "$@" ;;
*)
	echo "evctl: the input sarif is '$UPLOAD': want auto, true or false" >&2
	exit 2
	;;
esac

skip=
if [ "$upload" = auto ] && [ "${PUBLIC:-}" != true ]; then
	skip="it may be off in this repository; if it is on, set the input sarif (the variable EVCTL_SARIF) to true"
elif [ "${FORK:-}" = true ] || [ "${GITHUB_EVENT_NAME:-} ${GITHUB_ACTOR:-}" = "push dependabot[bot]" ]; then
	skip="the token of this run may only read"
elif [ "${GITHUB_EVENT_NAME:-}" = merge_group ]; then
	skip="the branch of a merge queue is temporary"
fi
if [ -n "$skip" ]; then
	echo "evctl: findings are not uploaded to code scanning: $skip" >&2
	exec "$evctl" check "$@"
fi

rm -f "$SARIF"
code=0
"$evctl" check -f text -f github -f "sarif=$SARIF" "$@" || code=$?
[ ! -s "$SARIF" ] || echo "sarif=$SARIF" >>"$GITHUB_OUTPUT"
exit "$code"
