-- order_id is deliberately not unique: the inbox alone prevents a second shipment.
CREATE TABLE shipments (
  shipment_id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY,
  order_id    TEXT   NOT NULL,
  sku         TEXT   NOT NULL,
  quantity    BIGINT NOT NULL
);
CREATE INDEX shipments_by_order ON shipments (order_id);
