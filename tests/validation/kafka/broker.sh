#!/bin/sh
# broker.sh [ARGUMENTS OF go test] runs tests with the tag broker in tests/, against
# one Kafka broker in KRaft mode on loopback; by default those of `make test-broker`.
# EVCTL_BROKER is its address. It takes the ports from BROKER_PORT (19292) to three above.
# BROKER_NODES=2 adds a second broker, so that a leader can change.
# Needs Java 17 (with keytool) and Maven, which
# brings the broker's jars; they stay in BROKER_JARS, if that names a folder.
set -eu
[ $# -gt 0 ] || set -- -run Broker ./validation/kafka
port=${BROKER_PORT:-19292}
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
brokers=
trap '[ -z "$brokers" ] || { kill -9 $brokers; wait $brokers 2>/dev/null || :; }; rm -rf "$work"' EXIT
jars=${BROKER_JARS:-$work/jars}
[ -d "$jars" ] || mvn -q -B -f "$here/broker.xml" dependency:copy-dependencies -DoutputDirectory="$jars"

cd "$work"
keytool -genkeypair -alias broker -keyalg RSA -storetype PKCS12 -keystore keys.p12 -storepass changeit \
	-dname CN=127.0.0.1 -ext san=ip:127.0.0.1 2>/dev/null
keytool -exportcert -rfc -alias broker -keystore keys.p12 -storepass changeit >ca.pem 2>/dev/null
sed "s|@work@|$work|; s|:19292|:@plain|g; s|:19293|:@controller|g; s|:19295|:$((port + 3))|g; s|@plain|$port|g; s|@controller|$((port + 1))|g" \
	"$here/broker.properties" >broker.properties
id=$(java -cp "$jars/*" kafka.tools.StorageTool random-uuid 2>/dev/null | tail -1)
start() {
	java -cp "$jars/*" kafka.tools.StorageTool format -t "$id" -c "$1.properties" >format.log 2>&1 || { cat format.log >&2; exit 1; }
	java -Xmx512m -cp "$jars/*" kafka.Kafka "$1.properties" >"$1.log" 2>&1 &
	brokers="$brokers $!"
	for _ in $(seq 60); do
		grep -qs "Kafka Server started" "$1.log" && break
		sleep 1
	done
}
start broker
if [ "${BROKER_NODES:-1}" = 2 ]; then
	sed "s|,controller$||; s|^node.id=1|node.id=2|; s|listeners=.*|listeners=PLAINTEXT://127.0.0.1:$((port + 2))|; s|/data$|/second|" \
		broker.properties >second.properties
	start second
fi
cd "$here/../.."
EVCTL_BROKER=127.0.0.1:$port EVCTL_BROKER_CA="$work/ca.pem" go test -tags broker -count 1 -v "$@" || { tail -20 "$work/broker.log" >&2; exit 1; }
