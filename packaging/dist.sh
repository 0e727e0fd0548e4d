#!/bin/sh
# Builds the files of a release: for each platform an archive with completions and man pages,
# a wheel and an npm package; for Linux also a .deb and container images; for all platforms together
# the library for Node.js, and a jar with its POM; and checksums.txt.
# Each archive, package and image has the licence notices of all that its binary links.
#
#   packaging/dist.sh [FOLDER]      default: dist
#
# VERSION (default: git describe) and PLATFORMS (OS/ARCH …) may be set. Needs
# tar, gzip and, for Windows, zip. The nfpm on PATH is used, or else go runs it.
# The image for CI jobs needs mmdebstrap and Debian's packages. CI_IMAGE=no leaves that image out.
# The jar needs a JDK of version 17 or newer, and Maven or EVCTL_JARS (see jar.sh). JAR=no leaves the jar out.
set -eu
mkdir -p "${1:-dist}"
out=$(cd "${1:-dist}" && pwd)
cd "$(dirname "$0")/.."
tag=${VERSION:-$(git describe --tags --match 'v[0-9]*' --dirty 2>/dev/null || echo "v0.0.0-0.g$(git rev-parse --short HEAD)")}
version=${tag#v}
: "${PLATFORMS:=linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64}"
if [ "${CI_IMAGE:-}" != no ] && ! command -v mmdebstrap >/dev/null; then
	echo "dist: the image for CI jobs is left out: it needs mmdebstrap" >&2
	CI_IMAGE=no
fi
can_build_jar() { command -v javac && { [ -n "${EVCTL_JARS:-}" ] || command -v mvn; }; }
if [ "${JAR:-}" != no ] && ! can_build_jar >/dev/null; then
	echo "dist: the jar is left out: it needs a JDK and Maven" >&2
	JAR=no
fi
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
image() { "$work/host/image" -binary "$binary" -license LICENSE -notices "$work/image-notices" -arch "$arch" -version "$version" -time "$SOURCE_DATE_EPOCH" "$@"; }
# Packages are only unpacked, which needs neither root nor an emulator for another processor.
debian_with_git() { mmdebstrap --quiet --mode=chrootless --variant=extract --architectures="$arch" --include=git,dash,coreutils,grep,sed,python3 bookworm "$1"; }

# The files that are the same on every platform are written by the host's binary.
build "$work/host"
mkdir -p "$work/common/completions" "$work/release"
cp LICENSE README.md CHANGELOG.md "$work/common"
for shell in bash zsh fish; do "$work/host/evctl" completion "$shell" >"$work/common/completions/evctl.$shell"; done
"$work/host/evctl" man "$work/common/man"
gzip -9n "$work"/common/man/*.1

go -C packaging build -o "$work/host/" ./...
config=$PWD/packaging/nfpm.yaml
set -- # the platforms of the jar, each with its binary and notices
for platform in $PLATFORMS; do
	os=${platform%/*} arch=${platform#*/}
	name=evctl_${version}_${os}_$arch
	echo "dist: $name" >&2
	cp -R "$work/common" "$work/$name"
	notices=$work/$name/THIRD-PARTY-NOTICES.txt
	GOOS=$os GOARCH=$arch "$work/host/notices" ./cmd/evctl >"$notices"
	cat third_party/sqlparser/NOTICE.md >>"$notices"
	if [ "$platform" = "$(go env GOOS)/$(go env GOARCH)" ]; then
		cp "$work"/host/evctl* "$work/$name"
	else
		(export GOOS="$os" GOARCH="$arch" && build "$work/$name")
	fi
	binary=$work/$name/evctl
	if [ "$os" = windows ]; then
		binary=$binary.exe
		(cd "$work" && zip -qr "release/$name.zip" "$name")
	else
		tar -C "$work" -czf "$work/release/$name.tar.gz" "$name"
	fi
	"$work/host/wheel" -binary "$binary" -license LICENSE -notices "$notices" -platform "$platform" -version "$version" -time "$SOURCE_DATE_EPOCH" -out "$work/release"
	sh packaging/npm.sh "$binary" LICENSE "$notices" "$platform" "$version" "$work/release/$name.npm.tgz"
	set -- "$@" "$platform" "$binary" "$notices"
	if [ "$os" = linux ]; then
		(cd "$work/$name" && export VERSION="$version" ARCH="$arch" && package --config "$config" --target "$work/release/$name.deb" >/dev/null)
		cat "$notices" third_party/caroots/NOTICE.md >"$work/image-notices"
		image >"$work/release/$name.image.tar"
	fi
	if [ "$os" = linux ] && [ "${CI_IMAGE:-}" != no ]; then
		debian_with_git "$work/debian-$arch.tar"
		image -base "$work/debian-$arch.tar" >"$work/release/$name.ci-image.tar"
	fi
done
sh packaging/npm-library.sh LICENSE "$version" "$work/release/evctl_${version}_validator.npm.tgz"
[ "${JAR:-}" = no ] || sh packaging/jar.sh LICENSE "$version" "$work/release" "$@"

# The previous release is replaced only by a complete one.
(cd "$work/release" && sha256 evctl[_-]* >checksums.txt)
rm -f "$out"/evctl[_-]*
mv "$work"/release/* "$out"
