"""A client that passes evctl probe client, with only the standard library."""

import json
import os
import random
import time
import urllib.error
import urllib.request
import uuid

tokens = 100  # the retry budget: an operation earns one token, and a retry costs ten


def post(url: str, order: dict[str, object]) -> object:
    global tokens
    tokens = min(tokens + 1, 100)
    headers = {"Content-Type": "application/json", "Idempotency-Key": str(uuid.uuid4())}
    request = urllib.request.Request(url, json.dumps(order).encode(), headers)
    for attempt in range(3):
        wait = random.uniform(0, 0.1 * 2**attempt)
        try:
            with urllib.request.urlopen(request, timeout=30) as response:
                return json.load(response)
        except urllib.error.HTTPError as error:
            if error.code not in (409, 429) and error.code < 500:
                raise
            wait += int(error.headers.get("Retry-After", 0))
        except OSError:
            pass  # no response: the outcome is unknown
        if attempt == 2 or tokens < 10:
            break
        tokens -= 10
        time.sleep(wait)
    return None


for n in range(200):
    post(os.environ["EVCTL_PROBE_URL"] + "/orders", {"customer": "c-1", "reference": n})
