# shellcheck shell=sh
# Puts the evctl of EVCTL_PIN into the folder BIN, from the first source that has it: the job's
# image, the folder CACHE, EVCTL_DOWNLOAD_URL, or a build from EVCTL_GIT_URL.
#
#   install_evctl CACHE BIN [SOURCE]
#
# The GitHub action brings a SOURCE folder to build, or passes "none" to stop before the build.
install_evctl() (
	set -eu
	cache=$1 bin=$2 source=${3:-} pin=$EVCTL_PIN
	commit=$(printf %.7s "$pin" | tr A-F a-f)
	case $pin in '' | *[!0-9a-fA-F]*) commit= ;; esac
	case $(uname -s) in
	Darwin) os=darwin ending=tar.gz binary=evctl ;;
	*_NT*) os=windows ending=zip binary=evctl.exe ;;
	*) os=linux ending=tar.gz binary=evctl ;;
	esac
	platform=${os}_$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')

	redact() { sed 's|://[^ ]*@|://|g; s|?[^ ]*||g'; }
	say() { printf 'evctl: %s\n' "$*" | redact >&2; }
	fail() { say "$@"; exit 1; }
	sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d ' ' -f 1; }
	is_pinned() {
		case $("$1" version | tr '\n' ' ') in "evctl $pin "* | *"${commit:-no commit}"*) ;; *) return 1 ;; esac
	}
	# Ties a cached binary to the pin. Only a job that has EVCTL_CACHE_SECRET gets the same value.
	signature() { echo "$(sha256 <"$1") $pin $platform $(echo "${EVCTL_GIT_URL:-}" | redact) ${EVCTL_CACHE_SECRET:-}" | sha256; }
	go_minor() { GOTOOLCHAIN=local go env GOVERSION 2>/dev/null | sed -n 's/^go1\.\([0-9]*\).*/\1/p' || true; }
	# evctl parses only the Go that built it. The action has the team's Go in its cache's key instead.
	is_outdated() { [ -z "$source" ] && [ -f "$cache/go" ] && [ "$(go_minor)" -gt "$(cat "$cache/go")" ] 2>/dev/null; }

	# Gets one file. The token is on stdin, where no list of processes shows it.
	fetch() {
		cause=$(printf '%s\n' "${EVCTL_DOWNLOAD_TOKEN:+Authorization: Bearer $EVCTL_DOWNLOAD_TOKEN}" |
			curl --fail --silent --show-error --globoff --location --retry 3 --connect-timeout 20 --speed-time 60 \
				--header @- --output "$work/$1" --url "$folder/$1$query" 2>&1) && return
		say "cannot download $folder/$1: $cause"
		[ "${EVCTL_DOWNLOAD_OPTIONAL:-}" = true ] || fail "check EVCTL_DOWNLOAD_URL and EVCTL_DOWNLOAD_TOKEN"
		return 1
	}
	download() {
		address=$(printf '%s\n' "$EVCTL_DOWNLOAD_URL" | sed "s|{pin}|$pin|g; s|^/|file:///|")
		folder=${address%%\?*}
		query=${address#"$folder"}
		folder=${folder%/}
		fetch checksums.txt || return 0
		tr -d '\r*' <"$work/checksums.txt" >"$work/list"
		archive=evctl_${pin#v}_$platform.$ending
		# The archive of a commit is named after that commit, or else after its tag.
		if [ -n "$commit" ]; then
			archive=$(awk -v name="^evctl_[^/]*_$platform.$ending\$" -v own="g$commit" \
				'$2 ~ name && found !~ own { found = $2 } END { print found }' "$work/list")
			[ -n "$archive" ] || fail "$folder/checksums.txt lists no archive for $platform; check EVCTL_DOWNLOAD_URL and EVCTL_DOWNLOAD_TOKEN"
		fi
		fetch "$archive" || return 0
		want=$(awk -v file="$archive" '$2 == file { print tolower($1); exit }' "$work/list")
		got=$(sha256 <"$work/$archive")
		[ "$got" = "$want" ] || fail "the checksum of $folder/$archive is $got, but checksums.txt lists ${want:-none}"
		file=${archive%".$ending"}/$binary
		(cd "$work" && if [ "$ending" = zip ]; then unzip -q "$archive" "$file"; else tar -xzf "$archive" "$file"; fi) ||
			fail "cannot unpack $file from $folder/$archive"
		[ -z "$commit" ] || is_pinned "$work/$file" || fail "$folder/$archive is not the pinned evctl; publish the files of $pin there"
		mv "$work/$file" "$bin/"
		say "downloaded $folder/$archive"
	}
	build() {
		command -v go >/dev/null || fail "cannot build $pin: no go command in PATH; set EVCTL_DOWNLOAD_URL, or use an image with Go"
		if [ -z "$source" ]; then
			source=$work/source
			cause=$(git clone --quiet --filter=blob:none --no-checkout "$EVCTL_GIT_URL" "$source" 2>&1 &&
				git -C "$source" checkout --quiet "$pin" -- 2>&1) || fail "cannot get $pin from $EVCTL_GIT_URL: $cause"
		fi
		say "building $pin; with EVCTL_DOWNLOAD_URL, a job needs no build"
		CGO_ENABLED=0 GOTOOLCHAIN=auto GOWORK=off go build -C "$source" -trimpath -ldflags '-s -w' -o "$bin/" ./cmd/evctl
		go_minor >"$cache/go"
	}

	mkdir -p "$bin"
	rm -f "$bin/$binary"
	# A team chooses its image, but the action's runner may have any evctl.
	if found=$(command -v evctl) && { [ -z "$source" ] || is_pinned "$found"; }; then
		is_pinned "$found" || say "the image's evctl runs in place of $pin"
		ln -s "$found" "$bin/$binary"
		exit
	fi
	if [ -f "$cache/$binary" ] && [ "$(signature "$cache/$binary")" = "$(cat "$cache/signature" 2>/dev/null)" ] && ! is_outdated; then
		cp "$cache/$binary" "$bin/"
		chmod +x "$bin/$binary"
		say "took $pin from the cache"
		exit
	fi
	rm -rf "$cache"
	mkdir -p "$cache"
	work=$(mktemp -d)
	trap 'rm -rf "$work"' EXIT
	[ -z "${EVCTL_DOWNLOAD_URL:-}" ] || download
	if [ ! -f "$bin/$binary" ]; then
		[ "$source" != none ] || exit 0
		build
	fi
	cp "$bin/$binary" "$cache/"
	signature "$cache/$binary" >"$cache/signature"
)
