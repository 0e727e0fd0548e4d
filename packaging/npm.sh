#!/bin/sh
# Writes an npm package whose only command is the evctl binary. The package has no install script.
# Each platform has a name of its own, so that one package.json can list them all as optional.
#
#   packaging/npm.sh BINARY LICENSE OS/ARCH VERSION FILE
set -eu
binary=$1 license=$2 os=${3%/*} cpu=${3#*/} version=$4 file=$5
[ "$os" != windows ] || os=win32
[ "$cpu" != amd64 ] || cpu=x64

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir -p "$work/package/bin"
cp "$binary" "$work/package/bin"
cp "$license" "$work/package/LICENSE"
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
