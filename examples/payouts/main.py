"""Serves the API, and runs the relay, the consumer and the pruning beside it."""

import json
import os
import threading
import time
import traceback
from collections.abc import Callable
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import prometheus_client
import psycopg

import consumer
import database
import idempotency
import openapi
import outbox
import payouts
from idempotency import Response, problem

TIMEOUT_SECONDS = 4.0
MAX_BODY_BYTES = 4096


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        if self.path == "/openapi.json":
            self.answer(Response(200, json.dumps(openapi.DOCUMENT).encode()))
        elif self.path == "/metrics":
            self.answer(Response(200, prometheus_client.generate_latest(), {"Content-Type": "text/plain; version=0.0.4"}))
        else:
            self.answer(problem(404, "not_found"))

    def do_POST(self) -> None:
        try:
            response = self.send_payout() if self.path == "/payouts" else problem(404, "not_found")
        except (psycopg.OperationalError, TimeoutError):
            response = problem(503, "outcome_unknown")
        self.answer(response)

    def send_payout(self) -> Response:
        deadline = time.monotonic() + TIMEOUT_SECONDS
        length = self.headers.get("Content-Length", "")
        body = self.rfile.read(min(int(length), MAX_BODY_BYTES)) if length.isdecimal() else b""
        tenants = dict(pair.split("=") for pair in os.environ["API_TOKENS"].split(","))
        tenant = tenants.get(self.headers.get("Authorization", "").removeprefix("Bearer "))
        if tenant is None:
            return problem(401, "unauthorized")
        payout = payouts.parse(body)
        if payout is None:
            return problem(400, "invalid_request")
        with database.connect() as db:
            claim = idempotency.begin(db, tenant, "POST /payouts", self.headers.get("Idempotency-Key", ""), body)
            return claim if isinstance(claim, Response) else payouts.send(db, claim, tenant, payout, deadline)

    def answer(self, response: Response) -> None:
        self.send_response(response.status)
        for name, value in {"Content-Type": "application/json", **response.headers}.items():
            self.send_header(name, value)
        self.send_header("Content-Length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body)


def prune() -> None:
    while True:
        with database.connect() as db:
            db.execute("CALL prune()")
        time.sleep(3600)


def run_or_exit(loop: Callable[[], None]) -> None:
    """Ends the process when a loop fails, so that its supervisor starts it again."""
    try:
        loop()
    except Exception:
        traceback.print_exc()
        os._exit(1)


def main() -> None:
    with database.connect() as db:
        db.execute(database.SCHEMA)
    for loop in (outbox.relay, consumer.consume, prune):
        threading.Thread(target=run_or_exit, args=(loop,), daemon=True).start()
    host, port = os.environ["LISTEN"].rsplit(":", 1)
    server = ThreadingHTTPServer((host, int(port)), Handler)
    print("listening", flush=True)
    server.serve_forever()


if __name__ == "__main__":
    main()
