"""The OpenAPI document. Frameworks such as FastAPI make it at run time too."""


def refusal(description: str, *codes: str) -> dict[str, object]:
    schema = {"type": "object", "properties": {"code": {"enum": codes}}}
    return {"description": description, "content": {"application/json": {"schema": schema}}}


KEY = {"name": "Idempotency-Key", "in": "header", "required": True, "schema": {"type": "string", "minLength": 16, "maxLength": 64}}
NAME = {"type": "string", "minLength": 1, "maxLength": 64}
PAYOUT = {
    "type": "object",
    "required": ["reference", "payee", "amount_minor"],
    "properties": {"reference": NAME, "payee": NAME, "amount_minor": {"type": "integer", "minimum": 1}},
}
RETRY = {"headers": {"Retry-After": {"schema": {"type": "integer"}}}}

SEND_PAYOUT = {
    "operationId": "sendPayout",
    "x-idempotency": {"ttl": "PT72H"},
    "parameters": [KEY],
    "requestBody": {"required": True, "content": {"application/json": {"schema": PAYOUT}}},
    "responses": {
        "201": {"description": "The payout is sent."},
        "400": refusal("The key is no UUIDv7, or the body is invalid.", "idempotency_key_invalid", "invalid_request"),
        "401": refusal("The token is unknown.", "unauthorized"),
        "402": refusal("The bank declined. The answer is final for this key.", "transfer_declined"),
        "409": refusal("A request with this key is running.", "idempotency_key_in_progress") | RETRY,
        "422": refusal("The key cannot be used.", "idempotency_key_reused", "idempotency_key_expired"),
        "503": refusal("Repeat the request with the same key.", "outcome_unknown") | RETRY,
    },
}

DOCUMENT = {"openapi": "3.1.0", "info": {"title": "payouts", "version": "1.0.0"}, "paths": {"/payouts": {"post": SEND_PAYOUT}}}
