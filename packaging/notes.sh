#!/bin/sh
# Prints the notes of a release: its section of the changelog. Fails if the section is missing or empty.
# The tags v0.4.0 and v0.4.0-rc.1 have the heading "## 0.4", and v0.4.1 has "## 0.4.1".
#
#   packaging/notes.sh TAG CHANGELOG
set -eu
tag=$1 changelog=$2
version=${tag#v}
version=${version%%[-+]*}
heading="## ${version%.0}"

notes=$(awk -v heading="$heading" '/^## / { inside = ($0 == heading); next } inside' "$changelog")
if [ -z "$notes" ]; then
	echo "notes: $changelog has no text under \"$heading\": write that section before you tag $tag" >&2
	exit 1
fi
# A release's page is outside the tree, so a relative link gets the address of the file at the tag.
printf '%s\n' "$notes" | sed -E "s|\]\(([^):#][^):]*)\)|](https://github.com/evctl/evctl/blob/$tag/\1)|g"
