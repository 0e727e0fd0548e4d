openapi: 3.1.0
info: {title: orders, version: 1.0.0}
paths:
  /orders:
    post:
      operationId: placeOrder
      x-idempotency: {ttl: PT72H}
      parameters:
        - {$ref: "#/components/parameters/Key"}
      responses:
        "201": {description: the order is placed}
        "400": {$ref: "#/components/responses/BadKey"}
        "409": {$ref: "#/components/responses/KeyInUse"}
        "422": {$ref: "#/components/responses/KeyRefused"}
  /orders/{order}/payment:
    parameters:
      - {$ref: "#/components/parameters/Key"}
      - {name: order, in: path, required: true, schema: {type: string}}
    post:
      operationId: payOrder
      x-idempotency: {ttl: PT72H}
      responses:
        "201": {description: the order is paid}
        "400": {$ref: "#/components/responses/BadKey"}
        "409": {$ref: "#/components/responses/KeyInUse"}
        "422": {$ref: "#/components/responses/KeyRefused"}
    get:
      operationId: showPayment
      responses:
        "200": {description: the payment}
components:
  parameters:
    Key:
      name: Idempotency-Key
      in: header
      required: true
      schema: {type: string, minLength: 36, maxLength: 64}
  responses:
    BadKey:
      description: the key is missing or malformed
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_missing, idempotency_key_malformed]}}}
    KeyInUse:
      description: the first request with this key is still running
      headers:
        Retry-After: {schema: {type: integer}}
      content:
        application/problem+json:
          schema: {properties: {code: {const: idempotency_key_in_progress}}}
    KeyRefused:
      description: the key is used for something else, or too old, or the order cannot be paid
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_reused, idempotency_key_expired, out_of_stock, card_declined]}}}
