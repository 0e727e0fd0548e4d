openapi: 3.1.0
info: {title: fulfillment, version: 1.0.0}
paths:
  /shipments:
    get:
      operationId: listShipments
      parameters:
        - {name: order_id, in: query, required: true, schema: {type: string}, example: ord_17}
      responses:
        "200":
          description: The order's shipments.
          content:
            application/json:
              schema:
                type: object
                properties:
                  items:
                    type: array
                    items:
                      type: object
                      properties: {shipment_id: {type: integer}, order_id: {type: string}, sku: {type: string}, quantity: {type: integer}}
              example: {items: [{shipment_id: 1, order_id: ord_17, sku: mug-blue, quantity: 2}]}
