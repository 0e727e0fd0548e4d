#!/bin/sh
# Builds the files of a release: an archive for each platform, with completions
# and man pages, a .deb and a container image for each Linux platform, and checksums.txt.
#
#   packaging/dist.sh [FOLDER]      default: dist
#
# VERSION (default: git describe) and PLATFORMS (OS/ARCH …) may be set. Needs
# tar, gzip and, for Windows, zip. The nfpm on PATH is used, or else go runs it.
set -eu
mkdir -p "${1:-dist}"
out=$(cd "${1:-dist}" && pwd)
cd "$(dirname "$0")/.."
tag=${VERSION:-$(git describe --tags --match 'v[0-9]*' --dirty 2>/dev/null || echo "v0.0.0-0.g$(git rev-parse --short HEAD)")}
version=${tag#v}
: "${PLATFORMS:=linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64}"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export CGO_ENABLED=0
SOURCE_DATE_EPOCH=$(git log -1 --format=%ct)
export SOURCE_DATE_EPOCH
umask 022

build() { go build -ldflags "-s -w -X main.release=v$version" -o "$1/" ./cmd/evctl; }
sha256() { if command -v sha256sum >/dev/null; then sha256sum "$@"; else shasum -a 256 "$@"; fi; }
package() {
	if command -v nfpm >/dev/null; then nfpm package "$@"; else go run github.com/goreleaser/nfpm/v2/cmd/nfpm@v2.47.0 package "$@"; fi
}

# The files that are the same on every platform are written by the host's binary.
build "$work/host"
mkdir -p "$work/common/completions" "$work/release"
cp LICENSE README.md CHANGELOG.md "$work/common"
for shell in bash zsh fish; do "$work/host/evctl" completion "$shell" >"$work/common/completions/evctl.$shell"; done
"$work/host/evctl" man "$work/common/man"
gzip -9n "$work"/common/man/*.1

go -C packaging/image build -o "$work/host/image" .
config=$PWD/packaging/nfpm.yaml
for platform in $PLATFORMS; do
	os=${platform%/*} arch=${platform#*/}
	name=evctl_${version}_${os}_$arch
	echo "dist: $name" >&2
	cp -R "$work/common" "$work/$name"
	if [ "$platform" = "$(go env GOOS)/$(go env GOARCH)" ]; then
		cp "$work"/host/evctl* "$work/$name"
	else
		(export GOOS="$os" GOARCH="$arch" && build "$work/$name")
	fi
	if [ "$os" = windows ]; then
		(cd "$work" && zip -qr "release/$name.zip" "$name")
	else
		tar -C "$work" -czf "$work/release/$name.tar.gz" "$name"
	fi
	if [ "$os" = linux ]; then
		(cd "$work/$name" && export VERSION="$version" ARCH="$arch" && package --config "$config" --target "$work/release/$name.deb" >/dev/null)
		"$work/host/image" -binary "$work/$name/evctl" -license LICENSE -arch "$arch" -version "$version" -time "$SOURCE_DATE_EPOCH" >"$work/release/$name.image.tar"
	fi
done

# The previous release is replaced only by a complete one.
(cd "$work/release" && sha256 evctl_* >checksums.txt)
rm -f "$out"/evctl_*
mv "$work"/release/* "$out"
