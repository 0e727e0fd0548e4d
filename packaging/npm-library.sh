#!/bin/sh
# Writes the npm package of the Node.js library, which is the same for every platform.
# The library takes its binary from the package of npm.sh. It does not declare that package,
# because npm would then look for the name on a public index.
#
#   packaging/npm-library.sh LICENSE VERSION FILE
set -eu
license=$1 version=$2 file=$3
source=$(dirname "$0")/../clients/node

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/package"
cp -R "$source/lib" "$source/index.d.ts" "$work/package"
cp "$license" "$work/package/LICENSE"
sed "s/\"version\": \"0.0.0\"/\"version\": \"$version\"/" "$source/package.json" >"$work/package/package.json"
tar -C "$work" -czf "$file" package
