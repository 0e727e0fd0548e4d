#!/bin/sh
# Gets the repositories that the lint labels speak of, each at its commit, and
# the modules that they need: fetch.sh [LABELS [FOLDER]]. Without LABELS, it
# reads every lint-labels*.jsonl in EVCTL_CORPUS. Needs git, Go and the network;
# takes minutes and about ten gigabytes. What is there already is kept.
set -eu
folder=${2:-${EVCTL_LINT_CORPUS:-/tmp/lintcorpus}}
if [ -n "${1:-}" ]; then
	labels=$(cat "$1")
else
	labels=$(awk 1 "${EVCTL_CORPUS:?name the folder of the corpus, or give the labels}"/lint-labels*.jsonl)
fi

field() { # NAME: its values, one a line of labels
	printf '%s\n' "$labels" | sed -n "s/.*\"$1\": *\"\([^\"]*\)\".*/\1/p"
}

mkdir -p "$folder"
field repo >"$folder/.repos"
field commit | paste -d ' ' "$folder/.repos" - | sort -u | while read -r repo commit; do
	dir=$folder/$(echo "${repo#github.com/}" | tr / +)
	[ -d "$dir" ] && continue
	echo "$repo at $commit"
	git init -q "$dir"
	git -C "$dir" fetch -q --depth 1 "https://$repo" "$commit" && git -C "$dir" checkout -q FETCH_HEAD || {
		echo "$repo: not fetched" >&2
		rm -rf "$dir"
	}
done

field file | paste -d ' ' "$folder/.repos" - | sort -u | while read -r repo file; do
	dir=$folder/$(echo "${repo#github.com/}" | tr / +)
	at=$dir/$(dirname "$file")
	while [ "$at" != "$dir" ] && [ ! -e "$at/go.mod" ]; do at=$(dirname "$at"); done
	[ -e "$at/go.mod" ] && echo "$at"
done | sort -u | while read -r module; do
	(cd "$module" && go list -e -deps ./... >/dev/null) || echo "$module: not all of what it needs could be downloaded" >&2
done
