#!/bin/sh
# peers.sh COMMAND… runs a command beside a release for this platform, in EVCTL_DIST, and beside
# the Kafka clients and validators of Python, Node.js and Java, in EVCTL_PEERS. A folder that one
# of these variables already names is used as it is. Needs Python 3 with venv, npm, Java 17 and Maven.
#
# Confluent's JavaScript client downloads or compiles a native library when npm installs it.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export EVCTL_PEERS="${EVCTL_PEERS:-$work/peers}" EVCTL_DIST="${EVCTL_DIST:-$work/dist}"
export EVCTL_JARS="$EVCTL_PEERS/java" EVCTL_TEST_PYTHON="$EVCTL_PEERS/venv/bin/python"
export PYTHONPATH="$EVCTL_PEERS/python" NODE_PATH="$EVCTL_PEERS/node_modules"

[ -d "$EVCTL_PEERS/venv" ] || python3 -m venv "$EVCTL_PEERS/venv"
[ -d "$PYTHONPATH" ] || "$EVCTL_TEST_PYTHON" -m pip install -q --disable-pip-version-check --target "$PYTHONPATH" \
	'confluent-kafka[json,schemaregistry]==2.16.2' jsonschema-rs==0.68.0
[ -d "$NODE_PATH" ] || npm install --loglevel error --no-audit --no-fund --prefix "$EVCTL_PEERS" \
	kafkajs@2.2.4 @confluentinc/kafka-javascript@1.11.1 ajv@8.21.0
[ -d "$EVCTL_JARS" ] || mvn -q -B -f "$here/testdata/peers/pom.xml" dependency:copy-dependencies -DoutputDirectory="$EVCTL_JARS"
[ -d "$EVCTL_DIST" ] || PLATFORMS=$(go env GOOS)/$(go env GOARCH) CI_IMAGE=no sh "$here/../../../packaging/dist.sh" "$EVCTL_DIST"
"$@"
