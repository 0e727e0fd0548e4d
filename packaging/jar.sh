#!/bin/sh
# Writes FOLDER/evctl-VERSION.jar, the Java library with the binaries of all given platforms, and its POM.
#
#   packaging/jar.sh LICENSE VERSION FOLDER OS/ARCH BINARY NOTICES [OS/ARCH BINARY NOTICES]…
#
# Needs a JDK from version 17. Maven fetches kafka-clients, unless EVCTL_JARS names a folder that has it.
set -eu
license=$1 version=$2 out=$3
shift 3
source=$(dirname "$0")/../clients/java

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
if [ -z "${EVCTL_JARS:-}" ]; then
	EVCTL_JARS=$work/jars
	mvn -B -q -f "$source/pom.xml" dependency:copy-dependencies -DoutputDirectory="$EVCTL_JARS" >&2
fi
root=$work/root
javac --release 17 -encoding UTF-8 -proc:none -g -parameters -cp "$EVCTL_JARS/*" -d "$root" "$source"/src/main/java/io/github/evctl/*.java

maven=$root/META-INF/maven/io.github.evctl/evctl
mkdir -p "$maven"
sed "s|<version>0-SNAPSHOT<|<version>$version<|; /^<!--/d" "$source/pom.xml" >"$maven/pom.xml"
printf 'groupId=io.github.evctl\nartifactId=evctl\nversion=%s\n' "$version" >"$maven/pom.properties"
printf 'Main-Class: io.github.evctl.Main\nAutomatic-Module-Name: io.github.evctl\nImplementation-Version: %s\n' "$version" >"$work/manifest"
cp "$license" "$root/META-INF/LICENSE"

sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi; }
while [ $# -gt 0 ]; do
	folder=$root/io/github/evctl/bin/${1%/*}-${1#*/}
	mkdir -p "$folder"
	cp "$2" "$folder/evctl"
	sha256 <"$2" | cut -d ' ' -f 1 >"$folder/evctl.sha256" # names the extracted file
	cp "$3" "$folder/THIRD-PARTY-NOTICES.txt"
	shift 3
done

# With a fixed time and order of entries, the same input gives the same jar. BSD's date has no -d.
time=${SOURCE_DATE_EPOCH:-$(date +%s)}
stamp=$(date -u -d "@$time" +%FT%TZ 2>/dev/null || date -u -r "$time" +%FT%TZ)
(cd "$root" && find META-INF io -type f | LC_ALL=C sort | xargs jar --create --file "$work/evctl.jar" --manifest "$work/manifest" --date "$stamp")
mv "$work/evctl.jar" "$out/evctl-$version.jar"
cp "$maven/pom.xml" "$out/evctl-$version.pom"
