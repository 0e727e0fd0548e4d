openapi: 3.1.0
info: {title: orders, version: 1.0.0}
security: [{bearer: []}]
paths:
  /orders:
    post:
      description: Also at /v1/orders. Retry on the path of the first attempt; the other path refuses the key with 422.
      operationId: placeOrder
      x-idempotency: {ttl: PT72H}
      parameters: [{$ref: "#/components/parameters/Key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewOrder"}
            example: {reference: cart-17, sku: mug-blue, quantity: 2, amount_minor: 2400, currency: EUR}
      responses:
        "201":
          description: The order is placed.
          content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unknown"}
    get:
      operationId: listOrders
      parameters: [{$ref: "#/components/parameters/Reference"}]
      responses:
        "200":
          description: The tenant's orders with this reference.
          content:
            application/json:
              schema: {type: object, properties: {items: {type: array, items: {$ref: "#/components/schemas/Order"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
  /orders/{order_id}/payment:
    post:
      description: Also at /v1/orders/{order_id}/pay. Retry on the path of the first attempt; the other path refuses the key with 422.
      operationId: payOrder
      x-idempotency: {ttl: PT72H}
      parameters:
        - {$ref: "#/components/parameters/Key"}
        - {name: order_id, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              anyOf: [{required: [card]}, {required: [payment_method_id]}]
              properties:
                card: {$ref: "#/components/schemas/Name", description: The vendor's token for the card.}
                payment_method_id: {$ref: "#/components/schemas/Name", description: Another name for card.}
                amount_minor: {type: integer, description: "If present, it must be the order's amount."}
                currency: {type: string, description: "If present, it must be the order's currency."}
            example: {card: tok_visa}
      responses:
        "201":
          description: The order is paid.
          content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}
        "400": {$ref: "#/components/responses/BadRequest"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "402":
          description: The card was declined. The answer is final for this key; try another card with a new key.
          content: {application/problem+json: {schema: {properties: {code: {const: card_declined}}}}}
        "404":
          description: The tenant has no such order.
          content: {application/problem+json: {schema: {properties: {code: {const: order_not_found}}}}}
        "409": {$ref: "#/components/responses/Conflict"}
        "422": {$ref: "#/components/responses/Refused"}
        5XX: {$ref: "#/components/responses/Unknown"}
  /payments:
    get:
      operationId: listPayments
      parameters: [{$ref: "#/components/parameters/Reference"}]
      responses:
        "200":
          description: The payments of the tenant's orders with this reference.
          content:
            application/json:
              schema: {type: object, properties: {items: {type: array, items: {$ref: "#/components/schemas/Payment"}}}}
        "401": {$ref: "#/components/responses/Unauthorized"}
  /operations/{key}:
    get:
      operationId: lookUpKey
      parameters: [{name: key, in: path, required: true, schema: {type: string}, example: my-first-key-0001}]
      responses:
        "200": {description: "The tenant's operations with this idempotency key, each with its status and its stored response."}
        "404": {description: Nothing is committed under the key. A request may still be running.}
        "422": {description: The key has expired.}
components:
  securitySchemes:
    bearer: {type: http, scheme: bearer}
  parameters:
    Key:
      name: Idempotency-Key
      in: header
      required: true
      description: A UUIDv7, created once for an operation and sent with each attempt.
      schema: {type: string, minLength: 16, maxLength: 64}
    Reference: {name: reference, in: query, required: true, schema: {type: string}}
  schemas:
    Name: {type: string, minLength: 1, maxLength: 64}
    NewOrder:
      type: object
      required: [reference, sku, quantity, amount_minor, currency]
      properties:
        reference: {$ref: "#/components/schemas/Name"}
        sku: {$ref: "#/components/schemas/Name"}
        quantity: {type: integer, minimum: 1}
        amount_minor: {type: integer, minimum: 1}
        currency: {type: string, enum: [EUR, GBP, USD]}
    Order:
      allOf:
        - {$ref: "#/components/schemas/NewOrder"}
        - properties: {order_id: {type: string}, status: {enum: [placed, paying, paid]}}
    Payment:
      type: object
      properties: {payment_id: {type: string}, order_id: {type: string}, charge_id: {type: string}}
    Receipt:
      allOf:
        - {$ref: "#/components/schemas/Payment"}
        - properties: {order_status: {const: PAID}, order_version: {type: integer}}
  responses:
    BadRequest:
      description: The key or the body is missing or malformed.
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_missing, idempotency_key_malformed, invalid_request]}}}
    Unauthorized:
      description: The bearer token is missing or unknown.
    Conflict:
      description: The first request with this key is still running.
      headers:
        Retry-After: {schema: {type: integer}}
      content:
        application/problem+json:
          schema: {properties: {code: {const: idempotency_key_in_progress}}}
    Refused:
      description: The key was used for another request or has expired, the order is paid or being paid, or it has another price.
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_reused, idempotency_key_expired, order_not_payable, price_mismatch]}}}
    Unknown:
      description: The outcome is not known. Retry with the same key.
