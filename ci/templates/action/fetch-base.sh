#!/bin/sh
# Fetches the commits that evctl check reads and the clone lacks.
#
#   fetch-base.sh [BRANCH [COMMIT]]
#
# BRANCH is the target of a pull request or merge queue, COMMIT the one before a
# push. A shallow clone gets its whole history and the tags, because the versions of
# a schema that is edited in place are its commits, or its releases. A complete clone
# stays complete.
set -eu
base=${1:-}
base=${base#refs/heads/}
before=${2:-}
has() { git rev-parse --verify --quiet "$1^{commit}" >/dev/null; }

refspec="+refs/heads/${base:-*}:refs/remotes/origin/${base:-*}"
if [ "$(git rev-parse --is-shallow-repository)" = true ]; then
	git fetch --quiet --no-tags --unshallow origin "$refspec" "+refs/tags/*:refs/tags/*"
elif [ -n "$base" ] && ! has "refs/remotes/origin/$base"; then
	git fetch --quiet --no-tags origin "$refspec"
fi

# No branch leads to the commit that a force push replaced. If the server has
# dropped it, evctl check says whether it is needed.
case $before in
*[!0]*) has "$before" || git fetch --quiet --no-tags origin "$before" || true ;;
esac

if [ -n "$base" ] && ! git merge-base HEAD "refs/remotes/origin/$base" >/dev/null; then
	echo "evctl: this branch and $base share no history" >&2
	exit 1
fi
