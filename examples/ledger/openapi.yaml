openapi: 3.1.0
info: {title: ledger, version: 1.0.0}
security: [{bearer: []}]
paths:
  /accounts:
    post:
      operationId: openAccount
      x-idempotency: {ttl: PT72H}
      parameters: [{$ref: "#/components/parameters/Key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewAccount"}
            example: {kind: SYSTEM, currency: USD, reference: bank}
      responses:
        "201":
          description: The account is open.
          headers: {Idempotent-Replayed: {$ref: "#/components/headers/Replayed"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Account"}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "409": {$ref: "#/components/responses/InProgress"}
        "422": {$ref: "#/components/responses/Refused"}
        default: {$ref: "#/components/responses/Unknown"}
    get:
      operationId: listAccounts
      parameters:
        - {$ref: "#/components/parameters/Reference"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: Up to 500 of the tenant's accounts, by account_id.
          content: {application/json: {schema: {properties: {items: {type: array, items: {$ref: "#/components/schemas/Account"}}}}}}
  /accounts/{account}/entries:
    get:
      operationId: listEntries
      parameters:
        - {name: account, in: path, required: true, schema: {type: integer}, example: 1}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: Up to 500 of the account's entries, by entry_seq.
          content: {application/json: {schema: {properties: {items: {type: array, items: {$ref: "#/components/schemas/Entry"}}}}}}
  /transfers:
    post:
      description: Also at /v1/transfers. Retry on the path of the first attempt; the other path refuses the key with 422.
      operationId: createTransfer
      x-idempotency: {ttl: PT72H}
      parameters: [{$ref: "#/components/parameters/Key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/NewTransfer"}
            example: {from_account_id: 1, to_account_id: 2, amount_minor: 2500, currency: USD, reference: invoice-1}
      responses:
        "201":
          description: Both entries are posted.
          headers: {Idempotent-Replayed: {$ref: "#/components/headers/Replayed"}}
          content: {application/json: {schema: {$ref: "#/components/schemas/Receipt"}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "409": {$ref: "#/components/responses/InProgress"}
        "422": {$ref: "#/components/responses/Refused"}
        default: {$ref: "#/components/responses/Unknown"}
    get:
      operationId: listTransfers
      parameters:
        - {$ref: "#/components/parameters/Reference"}
        - {$ref: "#/components/parameters/After"}
      responses:
        "200":
          description: Up to 500 of the tenant's transfers, by transfer_id.
          content: {application/json: {schema: {properties: {items: {type: array, items: {$ref: "#/components/schemas/Transfer"}}}}}}
  /v1/transfer-batches:
    post:
      description: Applies each item as a request to /v1/transfers, in order. The Idempotency-Key is the batch id.
      operationId: createBatch
      x-idempotency: {ttl: PT72H}
      parameters: [{$ref: "#/components/parameters/Key"}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [items]
              properties: {items: {type: array, minItems: 1, maxItems: 500, items: {$ref: "#/components/schemas/Item"}}}
      responses:
        "200":
          description: Each item has an outcome, in the order of the request.
          headers: {Idempotent-Replayed: {$ref: "#/components/headers/Replayed"}}
          content: {application/json: {schema: {properties: {items: {type: array, items: {$ref: "#/components/schemas/Outcome"}}}}}}
        "400": {$ref: "#/components/responses/Invalid"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "409": {$ref: "#/components/responses/InProgress"}
        "422": {$ref: "#/components/responses/Refused"}
        default: {$ref: "#/components/responses/Unknown"}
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
    Key: {name: Idempotency-Key, in: header, required: true, description: A version 7 UUID., schema: {type: string, minLength: 16, maxLength: 64}}
    Reference: {name: reference, in: query, description: Only items with this reference., schema: {type: string}}
    After: {name: after, in: query, description: The number of the last item of the previous page., schema: {type: integer}}
  headers:
    Replayed: {description: Set on a stored response., schema: {type: boolean}}
  schemas:
    NewAccount:
      type: object
      required: [kind, currency]
      properties:
        kind: {enum: [USER, SYSTEM], description: Only a SYSTEM account may have a negative balance.}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
        reference: {type: string, maxLength: 200, description: The client's own label. It need not be unique.}
    Account:
      allOf: [{$ref: "#/components/schemas/NewAccount"}]
      properties:
        account_id: {type: integer}
        balance_minor: {type: integer}
        entry_seq: {type: integer, description: The number of entries.}
    NewTransfer:
      type: object
      required: [from_account_id, to_account_id, amount_minor, currency]
      properties:
        from_account_id: {type: integer}
        to_account_id: {type: integer}
        amount_minor: {type: integer, minimum: 1, maximum: 1000000000000}
        currency: {type: string, pattern: "^[A-Z]{3}$"}
        reference: {type: string, maxLength: 200, description: The client's own label. It need not be unique.}
    Transfer:
      allOf: [{$ref: "#/components/schemas/NewTransfer"}]
      properties:
        transfer_id: {type: integer}
    Receipt:
      allOf: [{$ref: "#/components/schemas/Transfer"}]
      properties:
        status: {const: POSTED}
        entries:
          type: array
          description: The debit, then the credit.
          items:
            type: object
            properties: {account_id: {type: integer}, amount_minor: {type: integer}, balance_after_minor: {type: integer}, entry_seq: {type: integer}}
    Item:
      type: object
      required: [key, transfer]
      properties:
        key: {type: string, minLength: 16, maxLength: 64, description: The idempotency key of the transfer.}
        transfer: {$ref: "#/components/schemas/NewTransfer"}
    Outcome:
      type: object
      properties:
        key: {type: string}
        status: {enum: [201, 400, 422]}
        transfer_id: {type: integer, description: With the status 201.}
        code: {type: string, description: Why the item was refused.}
    Entry:
      type: object
      properties:
        entry_seq: {type: integer, description: "1, 2, 3 and so on in each account, without gaps."}
        transfer_id: {type: integer}
        amount_minor: {type: integer}
        balance_after_minor: {type: integer}
        created_at: {type: string, format: date-time}
  responses:
    Invalid:
      description: The key or the body is missing or malformed.
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_missing, idempotency_key_malformed, invalid_request]}}}
    Unauthorized:
      description: The bearer token is missing or unknown.
    InProgress:
      description: The first request with this key is still running.
      headers:
        Retry-After: {schema: {type: integer}}
      content:
        application/problem+json:
          schema: {properties: {code: {const: idempotency_key_in_progress}}}
    Refused:
      description: The key is reused or expired, or the transfer is refused. A refusal is stored, so another try needs a new key.
      content:
        application/problem+json:
          schema: {properties: {code: {enum: [idempotency_key_reused, idempotency_key_expired, unknown_account, insufficient_funds]}}}
    Unknown:
      description: The outcome is unknown. Retry with the same key.
