"""The driver of the Python client; see driver in clients_test.go."""

import base64
import sys

import client


def decode(text: str) -> bytes | None:
    return None if text == "-" else base64.b64decode(text)


def parse(text: str) -> client.Record:
    topic, value, *headers = text.split(",")
    named = dict(zip(headers[::2], map(decode, headers[1::2]), strict=True))
    key: client.Key = named.pop("KEY", ...)
    # A dict or None, as confluent-kafka takes headers. serializers.py passes lists.
    return client.Record(topic, decode(value), named or None, key)


def rule(verdict: client.Verdict) -> str:
    return "valid" if verdict["valid"] else str(verdict["faults"][0]["rule"])


def ask(records: list[client.Record]) -> str:
    try:
        if len(records) > 1:
            return " ".join(map(rule, validator.validate_batch(records)))
        validator.validate(*records[0])
        return "valid"
    except client.InvalidRecord as error:
        return rule(error.verdict)
    except client.ServerUnavailable:
        return "unavailable"
    except client.ValidationError:
        return "refused"


validator = client.Validator(sys.argv[1], int(sys.argv[2]) / 1000)
for line in sys.stdin:
    turns, *fields = line.split()
    records = [parse(field) for field in fields]
    for _ in range(int(turns)):
        result = ask(records)
    print(result, flush=True)
validator.close()
