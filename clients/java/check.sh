#!/bin/sh
# Checks the Java library. JARS is a folder with the dependencies of tools/pom.xml.
#
#   clients/java/check.sh lint JARS     javac's warnings and Checkstyle
#   clients/java/check.sh test JARS     the unit tests, against the evctl in EVCTL_BINARY
set -eu
jars=$(cd "$2" && pwd)
cd "$(dirname "$0")"
classes=$(mktemp -d)
trap 'rm -rf "$classes"' EXIT

# These programs end before the optimizing compiler pays off.
quick=-XX:TieredStopAtLevel=1
compile() { javac -J$quick --release 17 -encoding UTF-8 -proc:none -cp "$jars/*" -d "$classes" "$@" src/*/java/io/github/evctl/*.java; }

case $1 in
lint)
	compile -Xlint:all -Werror ../../tests/validation/clients/testdata/Drive.java
	java $quick -cp "$jars/*" com.puppycrawl.tools.checkstyle.Main -c checkstyle.xml src
	;;
test)
	: "${EVCTL_BINARY:?name the binary of evctl}"
	compile
	java $quick -cp "$classes:$jars/*" org.junit.runner.JUnitCore io.github.evctl.AllTests
	;;
*) echo "usage: $0 lint|test JARS" >&2 && exit 2 ;;
esac
