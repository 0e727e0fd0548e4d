#!/bin/sh
# Writes an npm package whose only command is the evctl binary. The package has no install script.
# Each platform has a name of its own, so that one package.json can list them all as optional.
#
#   packaging/npm.sh BINARY LICENSE NOTICES OS/ARCH VERSION FILE
set -eu
binary=$1 license=$2 notices=$3 os=${4%/*} cpu=${4#*/} version=$5 file=$6
[ "$os" != windows ] || os=win32
[ "$cpu" != amd64 ] || cpu=x64

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/package/bin"
cp "$binary" "$work/package/bin"
cp "$license" "$work/package/LICENSE"
cp "$notices" "$work/package/THIRD-PARTY-NOTICES.txt"
cat >"$work/package/package.json" <<END
{
  "name": "@evctl/cli-$os-$cpu",
  "version": "$version",
  "description": "Checks event contracts: schemas, events and the code that publishes them",
  "homepage": "https://github.com/evctl/evctl",
  "license": "Apache-2.0",
  "os": ["$os"],
  "cpu": ["$cpu"],
  "bin": {"evctl": "bin/$(basename "$binary")"},
  "preferUnplugged": true
}
END
tar -C "$work" -czf "$file" package
