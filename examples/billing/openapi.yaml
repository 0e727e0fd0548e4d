openapi: 3.1.0
info: {title: billing, version: 1.0.0}
paths:
  /fees/{account}:
    get:
      operationId: showFees
      parameters:
        - {name: account, in: path, required: true, schema: {type: integer}, example: 1}
      responses:
        "200":
          description: The fees so far, or 0 if billing has no entry of the account.
          content:
            application/json:
              schema: {type: object, properties: {account_id: {type: integer}, fees_minor: {type: integer}}}
              example: {account_id: 1, fees_minor: 20}
        "400": {description: The account is not a number.}
