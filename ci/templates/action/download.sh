#!/bin/sh
# Installs the released binary if REF is a release's tag, and sets the step's
# output `installed`. Without a release for REF and this runner it installs
# nothing, and the action builds evctl. A wrong checksum stops the job.
#
#   download.sh RELEASES REF FOLDER
set -eu
releases=$1 ref=$2 folder=$3
case $ref in
v[0-9]*.[0-9]*.[0-9]*) ;;
*) exit 0 ;;
esac

case $RUNNER_OS in
macOS) os=darwin ending=tar.gz binary=evctl ;;
Windows) os=windows ending=zip binary=evctl.exe ;;
*) os=linux ending=tar.gz binary=evctl ;;
esac
case $RUNNER_ARCH in
X64) arch=amd64 ;;
ARM64) arch=arm64 ;;
*) arch=$RUNNER_ARCH ;;
esac
name=evctl_${ref#v}_${os}_$arch
archive=$name.$ending

mkdir -p "$folder"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
for file in "$archive" checksums.txt; do
	if ! curl --fail --silent --show-error --location --retry 3 --output "$work/$file" "$releases/$ref/$file"; then
		echo "evctl: could not download $file of release $ref; building from source" >&2
		exit 0
	fi
done

sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi; }
want=$(awk -v file="$archive" '$2 == file { print $1 }' "$work/checksums.txt")
got=$(sha256 <"$work/$archive" | cut -d ' ' -f 1)
if [ "$got" != "$want" ]; then
	echo "evctl: the checksum of $archive is $got, but checksums.txt lists ${want:-none}" >&2
	exit 1
fi

(cd "$work" && if [ "$ending" = zip ]; then unzip -q "$archive"; else tar -xzf "$archive"; fi)
mv "$work/$name/$binary" "$folder/"
echo installed=true >>"$GITHUB_OUTPUT"
